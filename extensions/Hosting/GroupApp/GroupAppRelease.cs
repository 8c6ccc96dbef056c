using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Hosting;

namespace Hhs.Hosting;

/// <summary>Makes <c>release.json</c>: the files that a visit can load, with their hashes. The service worker keeps them all, or none.</summary>
internal sealed class GroupAppRelease(IWebHostEnvironment environment, GroupAppFiles files, GroupAppPage page)
{
    public GroupAppFile Make()
    {
        var own = files.ListOwn(OwnFileBytesMax).Where(path => GroupAppFiles.TypeOf(path) is not null);
        var hashes = new JsonObject();
        foreach (string path in GroupAppPage.Paths.Union(own).Union(ListCode()).Order(StringComparer.Ordinal))
        {
            // An editor may have deleted the file meanwhile.
            if ((files.FindOwn(path) ?? page.Find(path) ?? files.FindInLibrary(path)) is { } file) hashes[AddressOf(path)] = $"sha256-{file.Hash}";
        }
        // A developer wants her edit at the next reload. A member wants the page at once.
        return GroupAppFile.Of(new JsonObject { ["files"] = hashes, ["checkFirst"] = environment.IsDevelopment() }.ToJsonString());
    }

    // Publishing into a used folder leaves the files of earlier runtimes there. The runtime's loader names only its own.
    private IEnumerable<string> ListCode()
    {
        string loader = files.FindInLibrary("_framework/dotnet.js")?.ReadText() ?? "";
        return files.ListLibrary()
            .Where(path => Path.GetExtension(path) is ".js" or ".wasm")
            .Where(path => !path.StartsWith(LoginAssembly, StringComparison.Ordinal))
            .Where(path => WebFiles.HasVersion(path) ? loader.Contains(Path.GetFileName(path), StringComparison.Ordinal) : !IsStub(path));
    }

    private static string AddressOf(string path) => path == GroupAppPage.Html ? "./" : new PathString($"/{path}").ToUriComponent()[1..];

    // No page of a group's app loads a stub, because the bundles contain the stubs' modules. See src/Tab/npm/bundler/bundle.mjs.
    private bool IsStub(string path) => files.FindInLibrary(path) is { } file && file.ReadStart(StubStart.Length).SequenceEqual(StubStart);

    private static ReadOnlySpan<byte> StubStart => "import { internalModules }"u8;

    // A page without a server does not load it. See src/Tab/LoginAssembly.cs.
    private const string LoginAssembly = "_framework/Hhs.Login.";

    public const string Address = "release.json";

    /// <summary>Each member downloads the whole release, so a larger file of the app, such as a video, is left out and needs the network.</summary>
    internal const int OwnFileBytesMax = 4 << 20;
}
