using System.Net;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using Hhs.Actors.Node;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Hhs.Hosting.Tests.GroupApp;

/// <summary>The server of a group's app, with small stand-ins for the scripts.</summary>
public sealed class GroupAppTests : IAsyncLifetime
{
    private readonly string _folder = Directory.CreateTempSubdirectory("hhs-group-app").FullName;
    private WebApplication? _app;
    private HttpClient _http = null!;

    public ValueTask InitializeAsync()
    {
        string[] library = ["hhs.js", "hhs.js.br", "hhs.d.ts", "group-app.js", "group-app/style.css", Versioned];
        foreach (string file in library.Select(file => $"hhs-web/{file}").Concat(["wwwroot/app/main.js", "wwwroot/rules.json", "secret.json"])) Write(file, file);
        Write("hhs-web/group-app/dom.js", "import { internalModules } from '../group-app.js';");
        return ValueTask.CompletedTask;
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_page_and_the_manifest_show_the_title_as_text_and_follow_an_edit_of_the_settings()
    {
        const string Title = "Zoë's <b>\"choir\"</b> {{relay}}";
        var app = await StartAsync();
        app.Configuration["GroupApp:Title"] = Title;

        string page = await _http.GetStringAsync("/");
        Assert.Contains($"<title>{WebUtility.HtmlEncode(Title)}</title>", page, StringComparison.Ordinal);
        Assert.Contains($">{WebUtility.HtmlEncode(Title)}</h1>", page, StringComparison.Ordinal);
        var manifest = await JsonAsync("/manifest.webmanifest");
        Assert.Equal((Title, "standalone"), ((string?)manifest["name"], (string?)manifest["display"]));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_page_contains_its_first_script_and_the_policy_allows_it_by_the_hash_that_a_browser_computes()
    {
        Write("hhs-web/group-app-loader.js", "first();\r\nsecond('{{title}}');");
        await StartAsync();

        const string Code = "first();\nsecond('{{title}}');";
        string page = await _http.GetStringAsync("/"), hash = Convert.ToBase64String(SHA256.HashData(Encoding.UTF8.GetBytes(Code)));
        Assert.Contains($"<script type=\"module\">{Code}</script>", page, StringComparison.Ordinal);
        Assert.Contains(WebUtility.HtmlEncode($"script-src 'self' 'wasm-unsafe-eval' 'sha256-{hash}';"), page, StringComparison.Ordinal);
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData("first();", "script-src 'self'")]
    [InlineData("first();", "")]
    [InlineData("first('</SCRIPT>');", null)]
    [InlineData("first('<!--');", null)]
    public async Task The_first_script_stays_a_file_if_the_app_has_its_own_policy_or_HTML_would_change_the_script(string code, string? policy)
    {
        Write("hhs-web/group-app-loader.js", code);
        (await StartAsync()).Configuration["GroupApp:ContentSecurityPolicy"] = policy;

        string page = await _http.GetStringAsync("/");
        Assert.Contains("""<script type="module" src="group-app-loader.js"></script>""", page, StringComparison.Ordinal);
        string expected = policy ?? "script-src 'self' 'wasm-unsafe-eval'; object-src 'none'; base-uri 'none'";
        Assert.Contains($"content=\"{WebUtility.HtmlEncode(expected)}\">", page, StringComparison.Ordinal);
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData("")]
    [InlineData("wss://club.example:443/relay")]
    public async Task The_page_names_the_announced_address_of_the_relay_or_else_the_port_that_it_has_bound(string announced)
    {
        var relay = (await StartAsync(("Hhs:announce:0", announced))).Services.GetRequiredService<HhsNode>();
        string address = $"{relay.KeyId}@{(announced.Length > 0 ? announced : relay.Peers.Listening[0].OriginalString)}";
        Assert.DoesNotMatch(":0/?$", address);
        Assert.Contains($"<meta name=\"hhs-relay\" content=\"{address}\">", await _http.GetStringAsync("/"), StringComparison.Ordinal);
        Assert.Equal($"export default '{address}';", await _http.GetStringAsync("/relay.js"));
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData("Hhs:relay:objects-max", 256)]
    [InlineData("Hhs:sync:peers-max", 99)]
    [InlineData("Hhs:Sync:PeersMax", 99)]
    public async Task The_node_is_a_relay_for_256_devices_unless_the_app_sets_another_number(string key, int peersMax)
    {
        var settings = (await StartAsync((key, "99"))).Services.GetRequiredService<HostedSettings>().Value;
        Assert.Equal((true, true, peersMax), (settings.Relay.Enabled, settings.Relay.MembersOnly, settings.Sync.PeersMax));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_apps_icon_and_style_are_used_once_they_exist()
    {
        await StartAsync();
        var standard = (await JsonAsync("/manifest.webmanifest"))["icons"]![0]!;
        Assert.Equal("512x512", (string?)standard["sizes"]);
        Assert.DoesNotContain("app/style.css\"", await _http.GetStringAsync("/"), StringComparison.Ordinal);

        byte[] png = await _http.GetByteArrayAsync($"/{standard["src"]}");
        png[18] = png[22] = 1;   // the header now says 256 pixels
        await File.WriteAllBytesAsync(At("wwwroot/icon.png"), png);
        Write("wwwroot/app/style.css", "");

        var own = (await JsonAsync("/manifest.webmanifest"))["icons"]![0]!;
        Assert.Equal("256x256", (string?)own["sizes"]);
        Assert.NotEqual((string?)standard["src"], (string?)own["src"]);
        Assert.Equal(png, await _http.GetByteArrayAsync($"/{own["src"]}"));
        Assert.Contains("app/style.css\"", await _http.GetStringAsync("/"), StringComparison.Ordinal);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_unchanged_file_is_not_sent_again_even_if_a_proxy_has_made_its_ETag_weak()
    {
        await StartAsync();
        foreach (string path in (string[])["/", "/app/main.js", "/hhs.js", "/icon.png", "/manifest.webmanifest", "/relay.js", "/release.json"])
        {
            using var first = await _http.GetAsync(path);
            using var second = await GetAsync(path, "If-None-Match", $"W/{first.Headers.ETag!.Tag}");
            Assert.Equal((path, "no-cache", HttpStatusCode.NotModified), (path, $"{first.Headers.CacheControl}", second.StatusCode));
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_library_is_sent_compressed_to_clients_that_accept_it_and_only_versioned_files_are_immutable()
    {
        await StartAsync();
        using var compressed = await GetAsync("/hhs.js", "Accept-Encoding", "gzip, br");
        var headers = compressed.Content.Headers;
        Assert.Equal(("hhs-web/hhs.js.br", "br", "text/javascript"), (await compressed.Content.ReadAsStringAsync(), $"{headers.ContentEncoding}", $"{headers.ContentType}"));
        Assert.Equal("hhs-web/hhs.js", await _http.GetStringAsync("/hhs.js"));
        using var versioned = await _http.GetAsync($"/{Versioned}");
        Assert.Equal("max-age=31536000, immutable", $"{versioned.Headers.CacheControl}");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_release_lists_the_hash_of_each_file_that_a_visit_loads_also_after_an_edit()
    {
        Write("wwwroot/song #1.txt", new('a', GroupAppRelease.OwnFileBytesMax));
        Write("wwwroot/too-large.txt", new('a', GroupAppRelease.OwnFileBytesMax + 1));
        Write("hhs-web/_framework/dotnet.js", $"{Versioned} _framework/Hhs.Login.0123456789.wasm");
        Write("hhs-web/_framework/Hhs.Login.0123456789.wasm", "");
        Write("hhs-web/_framework/Hhs.Tab.outdated00.wasm", "");
        Write("wwwroot/notes.unknown-kind", "");
        await StartAsync();
        await JsonAsync("/release.json");
        Write("wwwroot/rules.json", "edited");

        var release = await JsonAsync("/release.json");
        var files = release["files"]!.AsObject();
        Assert.Equal(
            [
                "./", Versioned, "_framework/dotnet.js", "app/main.js", "group-app.js", "hhs.js",
                "icon.png", "manifest.webmanifest", "relay.js", "rules.json", "song%20%231.txt",
            ],
            files.Select(file => file.Key).Order(StringComparer.Ordinal));
        foreach (var (address, hash) in files)
            Assert.Equal($"sha256-{Convert.ToBase64String(SHA256.HashData(await _http.GetByteArrayAsync(address)))}", (string?)hash);
        Assert.False((bool)release["checkFirst"]!);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Only_the_visible_files_of_the_two_folders_are_served()
    {
        Write("wwwroot/.hidden.json", "");
        await StartAsync();
        foreach (string path in (string[])["/secret.json", "/..%2Fsecret.json", "/..%5Csecret.json", "/.hidden.json", "/app", "/app/", "/missing.js"])
        {
            using var answer = await _http.GetAsync(path);
            Assert.Equal((path, HttpStatusCode.NotFound), (path, answer.StatusCode));
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_app_without_the_librarys_scripts_does_not_start_and_names_the_setting()
    {
        var failure = await Assert.ThrowsAsync<InvalidOperationException>(() => StartAsync(("GroupApp:WebFolder", At("missing"))));
        Assert.Contains("GroupApp:WebFolder", failure.Message, StringComparison.Ordinal);
    }

    public async ValueTask DisposeAsync()
    {
        if (_app is not null) await _app.DisposeAsync();
        Directory.Delete(_folder, recursive: true);
    }

    private async Task<WebApplication> StartAsync(params (string Key, string Value)[] settings)
    {
        var builder = WebApplication.CreateBuilder(new WebApplicationOptions { ContentRootPath = _folder, EnvironmentName = "Production" });
        builder.WebHost.UseTestServer();
        builder.Logging.ClearProviders();
        builder.Configuration.AddInMemoryCollection([new("GroupApp:WebFolder", At("hhs-web")), new("Hhs:listen:0", "ws://127.0.0.1:0")]);
        foreach (var (key, value) in settings) builder.Configuration[key] = value;
        builder.Services.AllowMemoryStore().AddHhsGroupApp(builder.Configuration);
        _app = builder.Build();
        _app.MapHhsGroupApp();
        await _app.StartAsync();
        _http = _app.GetTestClient();
        return _app;
    }

    private async Task<HttpResponseMessage> GetAsync(string path, string header, string value)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, path) { Headers = { { header, value } } };
        return await _http.SendAsync(request);
    }

    private async Task<JsonNode> JsonAsync(string path) => JsonNode.Parse(await _http.GetStringAsync(path))!;

    private void Write(string file, string text)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(At(file))!);
        File.WriteAllText(At(file), text);
    }

    private string At(string file) => Path.Combine(_folder, file);

    private const string Versioned = "_framework/Hhs.Tab.0123456789.wasm";
}
