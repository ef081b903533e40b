# A Rails app with a session, around the files of docs/any-page.md.

require "rails"
require "action_controller/railtie"
require "jwt"

class App < Rails::Application
  config.load_defaults Rails::VERSION::STRING.to_f
  config.root = __dir__
  config.eager_load = false
  config.secret_key_base = "test"
  config.logger = Logger.new($stdout)
end
App.initialize!

User = Struct.new(:id, :name)

class ApplicationController < ActionController::Base
  def sign_in
    session[:user] = [params[:id].to_i, params[:name]]
    render html: File.read("page.html").html_safe
  end

  private

  def current_user = session[:user] && User.new(*session[:user])
end

server = Rack.release.to_i < 3 ? Rack::Server : (require "rackup"; Rackup::Server)
server.start(app: App.instance, server: "webrick", Host: "127.0.0.1", Port: ARGV.first)
