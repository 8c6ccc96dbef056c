using System.Net;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Hhs.Hosting.Tests;

/// <summary>The scripts of an app that asks for a login everywhere else.</summary>
public sealed class WebFilesTests : IAsyncLifetime
{
    private readonly string _folder = Directory.CreateTempSubdirectory("hhs-web").FullName;
    private WebApplication _app = null!;
    private HttpClient _http = null!;

    public async ValueTask InitializeAsync()
    {
        foreach (string file in (string[])["hhs.js", "hhs.js.br", "hhs.js.gz", "offline.js", "index.html", "_framework/dotnet.js", Versioned, "../secret.js"])
        {
            Directory.CreateDirectory(Path.GetDirectoryName(At(file))!);
            await File.WriteAllTextAsync(At(file), file);
        }
        var builder = WebApplication.CreateBuilder();
        builder.WebHost.UseTestServer();
        builder.Logging.ClearProviders();
        builder.Services.AddAuthorization(options => options.FallbackPolicy = new AuthorizationPolicyBuilder().RequireAuthenticatedUser().Build());
        _app = builder.Build();
        WebFiles.Map(_app, "/sync", At(""));
        WebFiles.Map(_app, "/missing/", At("missing"));
        await _app.StartAsync();
        _http = _app.GetTestClient();
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData("hhs.js", "text/javascript", "no-cache")]
    [InlineData("offline.js", "text/javascript", "no-cache")]
    [InlineData("_framework/dotnet.js", "text/javascript", "no-cache")]
    [InlineData(Versioned, "application/wasm", "max-age=31536000, immutable")]
    public async Task A_web_file_has_its_content_type_and_is_cached_as_immutable_only_if_its_name_has_a_version(string file, string type, string caching)
    {
        using var answer = await _http.GetAsync($"/sync/{file}");
        Assert.Equal((file, type, caching), (await answer.Content.ReadAsStringAsync(), $"{answer.Content.Headers.ContentType}", $"{answer.Headers.CacheControl}"));
        Assert.Equal(file == "offline.js", answer.Headers.Contains("Service-Worker-Allowed"));
        using var head = await _http.SendAsync(new(HttpMethod.Head, $"/sync/{file}"));
        Assert.Equal((HttpStatusCode.OK, file.Length), (head.StatusCode, head.Content.Headers.ContentLength));
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData("hhs.js", "gzip, br", "hhs.js.br", "br")]
    [InlineData("hhs.js", "gzip, br;q=0", "hhs.js.gz", "gzip")]
    [InlineData("hhs.js", "zstd", "hhs.js", null)]
    [InlineData("offline.js", "gzip, br", "offline.js", null)]
    public async Task A_compressed_copy_is_sent_if_there_is_one_that_the_browser_accepts(string file, string accepted, string sent, string? encoding)
    {
        using var answer = await _http.SendAsync(new(HttpMethod.Get, $"/sync/{file}") { Headers = { { "Accept-Encoding", accepted } } });
        Assert.Equal((sent, encoding), (await answer.Content.ReadAsStringAsync(), answer.Content.Headers.ContentEncoding.SingleOrDefault()));
        Assert.Equal(["Accept-Encoding"], answer.Headers.Vary);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_file_is_sent_again_only_after_a_change_even_one_that_keeps_its_length_and_time()
    {
        using var first = await _http.GetAsync("/sync/hhs.js");
        Task<HttpResponseMessage> AgainAsync() => _http.SendAsync(new(HttpMethod.Get, "/sync/hhs.js")
        {
            Headers = { IfNoneMatch = { first.Headers.ETag! }, IfModifiedSince = first.Content.Headers.LastModified },
        });
        Assert.Equal(HttpStatusCode.NotModified, (await AgainAsync()).StatusCode);
        var written = File.GetLastWriteTimeUtc(At("hhs.js"));
        await File.WriteAllTextAsync(At("hhs.js"), "new.js");
        File.SetLastWriteTimeUtc(At("hhs.js"), written);
        Assert.Equal("new.js", await (await AgainAsync()).Content.ReadAsStringAsync());
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData("index.html")]
    [InlineData("other.js")]
    [InlineData("../secret.js")]
    [InlineData("_framework/../../secret.js")]
    [InlineData("..\\secret.js")]
    public async Task The_script_endpoint_answers_404_for_anything_but_the_scripts_in_its_web_folder(string file)
    {
        // Not by the client, which would resolve the dots.
        var answer = await _app.GetTestServer().SendAsync(http => (http.Request.Method, http.Request.Path) = ("GET", $"/sync/{file}"));
        Assert.Equal(404, answer.Response.StatusCode);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_missing_WebFolder_gives_a_404_that_names_the_setting_but_not_the_path()
    {
        using var answer = await _http.GetAsync("/missing/hhs.js");
        string text = await answer.Content.ReadAsStringAsync();
        Assert.Equal(HttpStatusCode.NotFound, answer.StatusCode);
        Assert.Contains("WebFolder", text, StringComparison.Ordinal);
        Assert.DoesNotContain(_folder, text, StringComparison.Ordinal);
    }

    public async ValueTask DisposeAsync()
    {
        _http.Dispose();
        await _app.DisposeAsync();
        Directory.Delete(_folder, recursive: true);
    }

    private string At(string file) => Path.GetFullPath(Path.Combine(_folder, "web", file));

    private const string Versioned = "_framework/Hhs.Tab.4b9ja2n2eh.wasm";
}
