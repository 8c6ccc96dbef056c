using System.Security.Claims;
using Hhs.Actors.Collections;
using Hhs.Browser.Tests.Chromium;
using Hhs.Hosting;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.FileProviders;
using Todo = Hhs.BlazorLab.Todo;

namespace Hhs.Browser.Tests.Blazor;

/// <summary>A <see cref="LoginSite"/> with the maps <c>todos</c>, in which Ann may write <c>todos/a</c>. It refuses the text "bad".</summary>
/// <remarks>It serves the app's files below /lab, also while it is cut off, as a service worker would.</remarks>
internal sealed class LabServer(LoginSite site) : IAsyncDisposable
{
    public LoginSite Site => site;

    public IReplicatedMaps<Todo> Todos => site.Get<IReplicatedMaps<Todo>>();

    /// <param name="addCollections">Adds further collections and services.</param>
    /// <param name="otherOrigin">The origin that the CORS policy allows.</param>
    public static async Task<LabServer> StartAsync(Action<HhsBuilder>? addCollections = null, string otherOrigin = "http://127.0.0.1")
    {
        var files = new LabFiles(LabFixture.Folder);
        return new(await LoginSite.StartAsync(otherOrigin, hhs =>
        {
            hhs.AddMaps<Todo>("todos").Check((Change<Todo> change) => change.After?.Text == "bad" ? "Not this one." : null);
            hhs.Services.AddSingleton<IStartupFilter>(files);
            addCollections?.Invoke(hhs);
        }));
    }

    /// <summary>The address of the app, with this server as its <c>Server</c>. With a user, a visit logs in first.</summary>
    public Uri PageOf(string? user = null, string options = "") =>
        new($"{site.Address}/lab/{(user is null ? "" : $"as/{user}")}?server={site.Address}/sync{options}");

    /// <summary>Returns the texts of a team's map in order, with commas between them.</summary>
    public async Task<string> TextsAsync(string team = "a") =>
        string.Join(',', (await Todos[team].ToDictionaryAsync()).Values.Select(todo => todo.Text).Order(StringComparer.Ordinal));

    public ValueTask DisposeAsync() => site.DisposeAsync();

    private sealed class LabFiles(string folder) : IStartupFilter
    {
        public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) => app =>
        {
            var options = new FileServerOptions { FileProvider = new PhysicalFileProvider(folder), RequestPath = "/lab" };
            options.StaticFileOptions.ServeUnknownFileTypes = true;
            next(app.Map("/lab/as", login => login.Run(LogInAsync)).UseFileServer(options));
        };

        // The cookie is persistent, so that it outlasts a killed browser.
        private static async Task LogInAsync(HttpContext http)
        {
            var user = new ClaimsIdentity([new(ClaimTypes.Name, http.Request.Path.Value![1..])], "Test");
            http.Request.PathBase = "";   // Otherwise the cookie would be limited to this path.
            await http.SignInAsync("Cookies", new(user), new() { IsPersistent = true });
            http.Response.Redirect($"/lab/{http.Request.QueryString}");
        }
    }
}
