<script>
  const { channel } = $props();
  const page = $state({ place: { channel }, unread: undefined, isShown: true });
</script>

<p>{page.unread} unread beside {page.place?.channel}</p>
<button onclick={() => (page.place = { channel })}>Home</button>
<button onclick={() => (page.isShown = false)}>Hide</button>
{#if page.isShown}
  <starling-chat
    token-url="/token" threads={false} place={page.place} labels={{ send: 'Go' }}
    onstarling-navigate={({ detail }) => (page.place = detail.place)}
    onstarling-unread={({ detail }) => (page.unread = detail.unread)}
  ></starling-chat>
{/if}
