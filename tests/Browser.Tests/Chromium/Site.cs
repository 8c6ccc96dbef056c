using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.StaticFiles;
using Microsoft.Extensions.FileProviders;
using Microsoft.Extensions.Logging;

namespace Hhs.Browser.Tests.Chromium;

/// <summary>The files of the tab, as any web server has them.</summary>
internal sealed class Site : IAsyncDisposable
{
    private readonly WebApplication _app;

    private Site(WebApplication app) => _app = app;

    /// <summary>Where <c>dotnet publish src/Tab</c> puts them.</summary>
    public static string? Folder
    {
        get
        {
            for (var at = new DirectoryInfo(AppContext.BaseDirectory); at is not null; at = at.Parent)
            {
                string files = Path.Combine(at.FullName, "artifacts", "tab", "wwwroot");
                if (File.Exists(Path.Combine(files, "hhs.js"))) return files;
            }
            return null;
        }
    }

    /// <summary>Where <c>Libraries/install.mjs</c> puts React and CodeMirror; null if it has not run.</summary>
    public static string? Libraries => File.Exists(Checkout.At("artifacts/libraries/modules/imports.json")) ? Checkout.At("artifacts/libraries/modules") : null;

    /// <summary>Address of the first page.</summary>
    public Uri Address => new(_app.Urls.First());

    /// <summary>What a browser names as the origin of its pages.</summary>
    public string Origin => Address.GetLeftPart(UriPartial.Authority);

    /// <summary>The content security policy of docs/platforms/browser.md, for a relay. Scripts with <see cref="Nonce"/> stand for an app's files.</summary>
    public static string Policy(Uri relay) => Checkout.Samples("docs/platforms/browser.md", "text").Single().Trim()
        .Replace("Content-Security-Policy: ", "", StringComparison.Ordinal)
        .Replace("wss://relay.example", relay.GetLeftPart(UriPartial.Authority), StringComparison.Ordinal)
        .Replace("script-src", $"script-src 'nonce-{Nonce}'", StringComparison.Ordinal);

    /// <summary>Starts a server of the files.</summary>
    /// <param name="workerBegins">What the worker's script begins with, to run it in a browser that lacks something.</param>
    /// <param name="before">Sees each request first; true: it has answered that itself.</param>
    /// <param name="folder">Other files to serve than the tab's.</param>
    public static async Task<Site> StartAsync(string workerBegins = "", Func<HttpContext, Task<bool>>? before = null, string? folder = null)
    {
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        builder.Logging.ClearProviders();
        var app = builder.Build();
        var files = new PhysicalFileProvider(folder ?? Folder!);
        var types = new FileExtensionContentTypeProvider();
        if (before is not null) app.Use(async (context, next) =>
        {
            if (!await before(context)) await next(context);
        });
        if (workerBegins.Length > 0) app.Map("/worker.js", worker => worker.Run(async context =>
        {
            context.Response.ContentType = "text/javascript";
            await context.Response.WriteAsync(workerBegins + await File.ReadAllTextAsync(Path.Combine(Folder!, "worker.js")));
        }));
        if (Libraries is { } libraries) ServeLibraries(app, libraries);
        app.UseDefaultFiles(new DefaultFilesOptions { FileProvider = files });
        app.UseStaticFiles(new StaticFileOptions { FileProvider = files, ContentTypeProvider = types, ServeUnknownFileTypes = true });
        await app.StartAsync();
        return new(app);
    }

    public async ValueTask DisposeAsync() => await _app.DisposeAsync();

    // libraries.html is blank.html with an import map.
    private static void ServeLibraries(WebApplication app, string folder)
    {
        app.UseStaticFiles(new StaticFileOptions { FileProvider = new PhysicalFileProvider(folder), RequestPath = "/libraries" });
        app.Map("/libraries.html", page => page.Run(async context =>
        {
            string imports = await File.ReadAllTextAsync(Path.Combine(folder, "imports.json"));
            context.Response.ContentType = "text/html; charset=utf-8";
            await context.Response.WriteAsync($"""<!DOCTYPE html><script type="importmap">{imports}</script><script type="module" src="blank.js"></script>""");
        }));
    }

    public const string Nonce = "inline";
    public const string NoLibraries = "the libraries from npm are not installed: node tests/Browser.Tests/Libraries/install.mjs";
}
