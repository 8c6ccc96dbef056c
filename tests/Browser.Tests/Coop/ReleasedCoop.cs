using System.Diagnostics;
using System.Formats.Tar;
using Hhs.Actors.Node;
using Hhs.Browser.Tests.Chromium;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.FileProviders;
using Microsoft.Extensions.Logging;

namespace Hhs.Browser.Tests.Coop;

/// <summary>The co-op with the screens and the relay's settings of the first template, whose groups are spaces with rules.</summary>
internal sealed class ReleasedCoop : IAsyncDisposable
{
    private readonly DirectoryInfo _screens = Directory.CreateTempSubdirectory("hhs-screens-");
    private WebApplication? _app;

    /// <summary>The runtime of the previous release.</summary>
    public static string Runtime => Environment.GetEnvironmentVariable("HHS_RELEASED_TAB") ?? "";

    /// <summary>A clone without the previous release lacks its screens too.</summary>
    public static void SkipWithoutRelease() => Assert.SkipWhen(Runtime == "", "HHS_RELEASED_TAB names no page of a released version: see .ci/released");

    /// <summary>Serves at the addresses and with the data of <paramref name="successor"/>, which is not started yet.</summary>
    public async Task StartAsync(CoopApp successor, string runtime)
    {
        await ExtractScreensAsync();
        var builder = WebApplication.CreateSlimBuilder();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Logging.ClearProviders();
        builder.Configuration.AddInMemoryCollection(new Dictionary<string, string?>
        {
            ["Released:data-directory"] = successor.DataDirectory,
            ["Released:listen:0"] = "ws://127.0.0.1:0",
            ["Released:announce:0"] = successor.RelayUrl,
            ["Released:relay:enabled"] = "true",
            ["Released:transport:origins:0"] = successor.Address,
        });
        builder.Services.AddHhs(builder.Configuration.GetSection("Released"));
        builder.Services.AllowMemoryStore();
        _app = builder.Build();

        var files = new CompositeFileProvider(new PhysicalFileProvider(_screens.FullName), new PhysicalFileProvider(runtime));
        _app.Use((http, next) =>
        {
            http.Response.Headers.CacheControl = "no-cache";
            return next(http);
        });
        _app.UseDefaultFiles(new DefaultFilesOptions { FileProvider = files });
        _app.UseStaticFiles(new StaticFileOptions { FileProvider = files, ServeUnknownFileTypes = true });
        _app.MapGet("/relay.js", (HhsNode relay) => Results.Text($"export default '{relay.KeyId}@{successor.RelayUrl}';", "text/javascript"));
        await _app.StartAsync();
        successor.ForwardTo(new Uri(_app.Urls.First()).Port, _app.Services.GetRequiredService<HhsNode>().Peers.Listening[0].Port);
    }

    public async ValueTask DisposeAsync()
    {
        if (_app is not null)
        {
            await _app.StopAsync();
            await _app.DisposeAsync();
        }
        _screens.Delete(recursive: true);
    }

    private async Task ExtractScreensAsync()
    {
        string[] arguments = ["-C", Checkout.At(""), "archive", $"{Commit}:samples/Coop/wwwroot"];
        using var git = Process.Start(new ProcessStartInfo("git", arguments) { RedirectStandardOutput = true })!;
        await TarFile.ExtractToDirectoryAsync(git.StandardOutput.BaseStream, _screens.FullName, overwriteFiles: false);
        await git.StandardOutput.ReadToEndAsync();
        await git.WaitForExitAsync();
        Assert.Equal(0, git.ExitCode);
    }

    private const string Commit = "07391fb2859c2e6cbc5f9b37cdad9bd3f84b3640";
}
