using System.Text.Json;
using Hhs.Model.Types;

namespace Hhs.Node.Tests.Commands;

/// <summary>Which version of the TypeScript original objects are shared with: chosen when they are made, shown, and said later.</summary>
public sealed class OriginalCommandTests
{
    private static async Task<(string? Version, bool IsAssumed)> OriginalAsync(DataFolder data, params string[] said)
    {
        var told = await data.HhsAsync(["original", .. said, "--json"]);
        Assert.True(told.Code == 0, told.Errors);
        var original = told.Json[0].GetProperty("original");
        return original.ValueKind == JsonValueKind.Null ? (null, false) : (original.GetProperty("version").GetString(), original.GetProperty("assumed").GetBoolean());
    }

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
                Assert.Equal((version, false), await OriginalAsync(data, name));
                Assert.Equal(version, (await data.HhsAsync("show", name, "--json")).Json[0].GetProperty("original").GetProperty("version").GetString());
            }
        }
        await data.HhsAsync("create", "set", "any", "--original");
        await data.HhsAsync("create", "set", "same", "--for-originals");
        var (assumed, isAssumed) = await OriginalAsync(data, "any");
        Assert.True(isAssumed);
        Assert.Equal((assumed, true), await OriginalAsync(data, "same"));
        await data.CreateSetAsync("ours");
        Assert.Equal((null, false), await OriginalAsync(data, "ours"));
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
        foreach (string[] command in (string[][])[["create", "set", "t", "--original", "1234567"], ["create", "caps", "t", "--original", "1234567"], ["original", "s", "1234567"]])
        {
            var refused = await data.HhsAsync(command);
            Assert.Equal(ExitCode.BadInput, refused.Code);
            Assert.Contains("it can be d3c0937, 662b96b, or newest", refused.Errors, StringComparison.Ordinal);
        }
        Assert.Equal(ExitCode.BadInput, (await data.HhsAsync("create", "text", "t", "--original", "d3c0937")).Code);
        Assert.Single((await data.HhsAsync("list", "--json")).Json);
    }

    [Fact]
    public async Task The_TypeScript_version_of_an_object_can_be_changed_only_while_its_entries_do_not_determine_it()
    {
        using var data = new DataFolder();
        await data.CreateSetAsync("open", "--for-originals");
        await data.HhsAsync("add", "open", "bread");
        foreach (string version in OriginalVersion.Known)
        {
            Assert.Equal((version, true), await OriginalAsync(data, "open", version));
            Assert.Equal((version, true), await OriginalAsync(data, "open"));
        }
        await data.CreateSetAsync("chosen", "--original", "d3c0937");
        await data.CreateSetAsync("ours");
        var refused = await data.HhsAsync("original", "chosen", "newest");
        Assert.Equal(ExitCode.Refused, refused.Code);
        Assert.Contains("make a new one for 662b96b, and write the contents again", refused.Errors, StringComparison.Ordinal);
        Assert.Contains("the TypeScript version does not read objects of the type hhs-actors/set_v1", (await data.HhsAsync("original", "ours", "newest")).Errors, StringComparison.Ordinal);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_set_that_the_TypeScript_versions_encode_differently_syncs_when_joined_with_the_matching_version()
    {
        using DataFolder alice = new(), bob = new();
        string id = await alice.CreateSetAsync("s", "--original", "d3c0937");
        await alice.HhsAsync("add", "s", "two\nlines");
        await using var serving = alice.StartHere("serve", "--listen", "ws://127.0.0.1:0", "--json");
        string address = JsonDocument.Parse(await serving.LineWithAsync("listening")).RootElement.GetProperty("addresses")[0].GetString()!;
        string[] join = ["join", id, "--peer", address, "--until-synced", "--original"];

        Assert.Equal(0, (await bob.HhsAsync([.. join, "newest"])).Code);
        foreach (string version in (string[])["d3c0937", "newest"]) Assert.Equal(0, (await bob.HhsAsync("original", id, version)).Code);   // a line break is taken by both
        await bob.HhsAsync("add", id, "--json-element", LongArray);
        var late = await bob.HhsAsync("original", id, "d3c0937");
        Assert.Contains("delete it here, and join it again for that version", late.Errors, StringComparison.Ordinal);
        Assert.Equal(0, (await bob.HhsAsync("drop", id, "--whole", "--lose-changes")).Code);

        await alice.HhsAsync("add", "s", "--json-element", LongArray);
        var joined = await bob.HhsAsync([.. join, "d3c0937"]);
        Assert.True(joined.Code == 0, joined.Errors);
        string[] shown = [.. (await Task.WhenAll(alice.HhsAsync("show", id, "--json"), bob.HhsAsync("show", id, "--json"))).Select(s => s.Json[0].GetProperty("contentsHash").GetString()!)];
        Assert.Equal(shown[0], shown[1]);
    }

    private const string LongArray = "[1,2,3,4,5,6,7,8,9,10,11]";
}
