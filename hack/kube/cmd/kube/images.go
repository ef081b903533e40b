package main

import (
	"errors"
	"fmt"
	"os"
	"sync"
)

// load imports image archives on all running nodes.
func (c *cluster) load(tarballs []string) error {
	if len(tarballs) == 0 {
		return errUsage
	}
	nodes, err := c.allNodes()
	if err != nil {
		return err
	}
	errs := make([]error, len(nodes))
	var all sync.WaitGroup
	for i, one := range nodes {
		if one.PID == 0 {
			progress("Skipping %s, which is stopped", one.Name)
			continue
		}
		all.Go(func() {
			for _, tarball := range tarballs {
				if err := c.importImage(one.Name, tarball); err != nil {
					errs[i] = fmt.Errorf("importing %s on %s: %w", tarball, one.Name, err)
					return
				}
			}
		})
	}
	all.Wait()
	return errors.Join(errs...)
}

func (c *cluster) importImage(node, tarball string) error {
	file, err := os.Open(tarball)
	if err != nil {
		return err
	}
	defer func() { _ = file.Close() }()
	cmd, err := c.ctrCommand(node, "images", "import", "-")
	if err != nil {
		return err
	}
	cmd.Stdin, cmd.Stdout, cmd.Stderr = file, os.Stderr, os.Stderr
	return cmd.Run()
}
