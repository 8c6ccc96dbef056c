using System.Net;
using System.Text.Json;

namespace Hhs.Node.Tests.Commands;

public sealed class PlaygroundCommandTests
{
    [Fact]
    public void Only_files_inside_the_playground_folder_are_served_with_their_content_types()
    {
        using var page = new Page();
        var files = new PlaygroundFiles(page.Folder);
        Assert.Equal((Path.Combine(page.Folder, "index.html"), "text/html; charset=utf-8"), files.Resolve("/"));
        Assert.Equal("application/wasm", files.Resolve("/_framework/runtime.wasm")?.Type);
        Assert.All((string[])["/../secret", "/..%2fsecret", "//index.html", "/_framework", "/nothing", ""], asked => Assert.Null(files.Resolve(asked)));
    }

    [Fact]
    public void The_playground_web_files_are_found_beside_the_executable_and_then_in_the_checkout_around_it()
    {
        using var data = new DataFolder();
        string executables = Directory.CreateDirectory(Path.Combine(data.Path, "src", "bin")).FullName;
        Assert.Null(PlaygroundFiles.Find(executables));
        string built = Page.Write(Path.Combine(data.Path, "artifacts", "tab", "wwwroot"));
        Assert.Equal(built, PlaygroundFiles.Find(executables));
        string beside = Page.Write(Path.Combine(executables, "playground"));
        Assert.Equal(beside, PlaygroundFiles.Find(executables));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_playground_answers_a_request_with_a_matching_ETag_with_Not_Modified()
    {
        using var page = new Page();
        await using var site = await PlaygroundSite.StartAsync(new(page.Folder), 0);
        using var http = new HttpClient { BaseAddress = new(site.Address) };
        using var first = await http.GetAsync("/");
        Assert.Equal("<p>", await first.Content.ReadAsStringAsync());
        http.DefaultRequestHeaders.IfNoneMatch.Add(first.Headers.ETag!);
        Assert.Equal(HttpStatusCode.NotModified, (await http.GetAsync("/")).StatusCode);
        Assert.Equal(HttpStatusCode.NotFound, (await http.GetAsync("/peer.json")).StatusCode);   // there is no node yet
        Assert.Equal(HttpStatusCode.MethodNotAllowed, (await http.PostAsync("/", null)).StatusCode);
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task The_playground_gives_the_page_the_address_of_its_node_and_stops_on_Ctrl_C()
    {
        Assert.SkipWhen(PlaygroundFiles.Find(AppContext.BaseDirectory) is null, $"the page is not built: {PlaygroundFiles.Build}");
        using var data = new DataFolder();
        await using var playground = data.Start("playground", "--json");
        using var shown = JsonDocument.Parse(await playground.LineWithAsync("listening"));
        using var http = new HttpClient { BaseAddress = new(shown.RootElement.GetProperty("page").GetString()!) };
        Assert.Contains("<title>", await http.GetStringAsync("/"), StringComparison.Ordinal);
        using var told = JsonDocument.Parse(await http.GetStringAsync("/peer.json"));
        Assert.Equal(shown.RootElement.GetProperty("peer").GetString(), told.RootElement.GetProperty("peers")[0].GetString());
        playground.Signal("INT");
        Assert.Equal(0, await playground.EndAsync());
        Assert.Empty(playground.Errors);
        Assert.Empty(Directory.GetFileSystemEntries(data.Path));   // nothing is kept
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task The_open_option_starts_the_desktop_browser_with_the_playground_address()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "elsewhere there is no command that a test could stand in for");
        Assert.SkipWhen(PlaygroundFiles.Find(AppContext.BaseDirectory) is null, $"the page is not built: {PlaygroundFiles.Build}");
        using var data = new DataFolder();
        string browser = data.Write("xdg-open", "#!/bin/sh\necho \"opened $1\"\n");
        if (!OperatingSystem.IsWindows()) File.SetUnixFileMode(browser, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        await using var playground = HhsProcess.StartWith(("PATH", data.Path), "playground", "--open", "--data", data.Path);
        string page = (await playground.LineWithAsync("playground"))["playground".Length..].Trim();
        Assert.Equal($"opened {page}", await playground.LineWithAsync("opened"));
    }

    /// <summary>A folder with what a page needs at least.</summary>
    private sealed class Page : IDisposable
    {
        private readonly DataFolder _data = new();

        public Page() => Folder = Write(Path.Combine(_data.Path, "page"));

        public string Folder { get; }

        public static string Write(string folder)
        {
            Directory.CreateDirectory(Path.Combine(folder, "_framework"));
            File.WriteAllText(Path.Combine(folder, "index.html"), "<p>");
            File.WriteAllText(Path.Combine(folder, "_framework", "runtime.wasm"), "");
            File.WriteAllText(Path.Combine(folder, "..", "secret"), "");
            return folder;
        }

        public void Dispose() => _data.Dispose();
    }
}
