using System.IO.Compression;
using System.Security.Claims;
using Hhs.Actors.Collections;
using Hhs.Peer;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Hhs.Hosting.Tests.Released;

/// <summary>A temporary copy of the folders that a release wrote for a server and its devices. Their keys protect nothing.</summary>
internal sealed class ReleasedFolders : IDisposable
{
    private readonly DataFolder _root = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose() => _root.Dispose();

    public string At(string name) => Path.Join(_root.Path, name);

    public Task ExtractAsync(string release) =>
        ZipFile.ExtractToDirectoryAsync(Path.Join(AppContext.BaseDirectory, "Released", $"{release}.zip"), _root.Path, Cancel);

    /// <summary>The lines that the release showed.</summary>
    public Task<string[]> ExpectedAsync() => File.ReadAllLinesAsync(At("expected.txt"), Cancel);

    /// <summary>Starts the server, which takes a bearer token as the user's name.</summary>
    public async Task<WebApplication> StartServerAsync(Action<HhsBuilder> addCollections, Func<ClaimsPrincipal, string, Access> access)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Configuration.Sources.Clear();   // the samples' settings lie beside the tests
        builder.Configuration.AddInMemoryCollection([new("Hhs:data-directory", At("server"))]);
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Logging.ClearProviders();
        builder.Services.Configure<HhsLoginOptions>(options => options.CallbackTimeout = Hang.Wait);
        addCollections(builder.Services.AddHhs(builder.Configuration.GetSection("Hhs")));
        var app = builder.Build();
        app.Use((http, next) =>
        {
            if ($"{http.Request.Headers.Authorization}".Split(' ') is ["Bearer", var name])
                http.User = new(new ClaimsIdentity([new(ClaimTypes.Name, name)], "test"));
            return next(http);
        });
        app.MapHhs("/sync", access);
        await app.StartAsync(Cancel);
        return app;
    }

    public HhsPeer Device(string user, string name, Uri server) => new() { Folder = At(name), Server = server, Token = _ => Task.FromResult<string?>(user) };
}
