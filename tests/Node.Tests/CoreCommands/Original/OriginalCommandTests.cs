using System.Text.Json;
using Hhs.Model.Types;

namespace Hhs.Node.Tests.Commands;

/// <summary>Which version of the TypeScript original objects are shared with: chosen when they are made or joined, and shown.</summary>
public sealed class OriginalCommandTests
{
    private static async Task<string?> OriginalAsync(DataFolder data, string name) =>
        (await data.HhsAsync("show", name, "--json")).Json[0].TryGetProperty("original", out var original) ? original.GetProperty("version").GetString() : null;

    [Fact]
    public async Task Sets_and_permissions_objects_are_created_for_the_requested_TypeScript_version()
    {
        using var data = new DataFolder();
        foreach (string kind in (string[])["set", "caps"])
        {
            foreach (string version in OriginalVersion.Known)
            {
                string name = $"{kind} for {version}";
                var made = (await data.HhsAsync("create", kind, name, "--original", version, "--json")).Json[0];
                Assert.StartsWith("hhs/", made.GetProperty("type").GetString(), StringComparison.Ordinal);
                Assert.Equal(version, await OriginalAsync(data, name));
            }
        }
        await data.HhsAsync("create", "set", "any", "--original");
        await data.HhsAsync("create", "set", "same", "--for-originals");
        await data.HhsAsync("create", "set", "former name", "--original", "662b96b");
        foreach (string name in (string[])["any", "same", "former name"]) Assert.Equal("v0.1.0", await OriginalAsync(data, name));
        await data.CreateSetAsync("ours");
        Assert.Null(await OriginalAsync(data, "ours"));
    }

    [Fact]
    public async Task An_element_at_the_nesting_limit_of_the_newest_TypeScript_version_is_written_and_shown_and_a_deeper_one_is_refused()
    {
        using var data = new DataFolder();
        await data.CreateSetAsync("deep", "--original", "newest");
        string element = new string('[', 127) + "1" + new string(']', 127);
        Assert.Equal(ExitCode.Ok, (await data.HhsAsync("add", "deep", "--json-element", element)).Code);
        Assert.Equal(ExitCode.Refused, (await data.HhsAsync("add", "deep", "--json-element", $"[{element}]")).Code);
        foreach (string[] command in (string[][])[["show", "deep"], ["log", "deep"], ["show", "deep", "--json"], ["log", "deep", "--json"], ["export", "deep"], ["export", "deep", "--format", "json"]])
        {
            var shown = await data.HhsAsync(command);
            Assert.True(shown.Code == ExitCode.Ok, shown.Errors);
            Assert.Contains(element, shown.Output.Replace(" ", "", StringComparison.Ordinal).Replace("\n", "", StringComparison.Ordinal), StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task An_unknown_TypeScript_version_is_refused_with_the_list_of_known_versions()
    {
        using var data = new DataFolder();
        await data.CreateSetAsync("s", "--for-originals");
        foreach (string[] command in (string[][])[["create", "set", "t", "--original", "1234567"], ["create", "caps", "t", "--original", "1234567"]])
        {
            var refused = await data.HhsAsync(command);
            Assert.Equal(ExitCode.BadInput, refused.Code);
            Assert.Contains("it can be d3c0937, v0.1.0, or newest", refused.Errors, StringComparison.Ordinal);
        }
        Assert.Equal(ExitCode.BadInput, (await data.HhsAsync("create", "text", "t", "--original", "d3c0937")).Code);
        Assert.Single((await data.HhsAsync("list", "--json")).Json);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_set_that_the_TypeScript_versions_encode_differently_syncs_when_joined_with_the_matching_version()
    {
        using DataFolder alice = new(), bob = new();
        string id = await alice.CreateSetAsync("s", "--original", "d3c0937");
        await using var serving = alice.StartHere("serve", "--listen", "ws://127.0.0.1:0", "--json");
        string address = JsonDocument.Parse(await serving.LineWithAsync("listening")).RootElement.GetProperty("addresses")[0].GetString()!;
        string[] join = ["join", id, "--peer", address, "--until-synced", "--original"];

        Assert.Equal(0, (await bob.HhsAsync([.. join, "newest"])).Code);
        Assert.Contains("drop it, and join it again", (await bob.HhsAsync([.. join, "d3c0937"])).Errors, StringComparison.Ordinal);
        Assert.Equal(0, (await bob.HhsAsync("drop", id, "--whole", "--lose-changes")).Code);

        await alice.HhsAsync("add", "s", "two\nlines");
        await alice.HhsAsync("add", "s", "--json-element", LongArray);
        var joined = await bob.HhsAsync([.. join, "d3c0937"]);
        Assert.True(joined.Code == 0, joined.Errors);
        string[] shown = [.. (await Task.WhenAll(alice.HhsAsync("show", id, "--json"), bob.HhsAsync("show", id, "--json"))).Select(s => s.Json[0].GetProperty("contentsHash").GetString()!)];
        Assert.Equal(shown[0], shown[1]);
    }

    private const string LongArray = "[1,2,3,4,5,6,7,8,9,10,11]";
}
