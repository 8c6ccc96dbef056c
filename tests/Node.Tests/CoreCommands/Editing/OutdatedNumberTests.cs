using static Hhs.Node.Tests.Commands.TypeCommandsTests;

namespace Hhs.Node.Tests.Commands;

/// <summary>Numbers that one command has shown, where the object changes before the next command uses them.</summary>
public sealed class OutdatedNumberTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task The_resolve_command_refuses_a_candidate_number_after_the_conflict_has_changed_but_accepts_an_entry_hash()
    {
        using DataFolder ann = new(), bob = new(), cid = new();
        await Do(ann, "create", "register", "title");
        await CarryAsync(ann, bob, cid);
        await Do(ann, "set", "title", "of Ann");
        await Do(bob, "set", "title", "of Bob");
        await Do(cid, "set", "title", "of Cid");
        await CarryAsync(bob, ann);
        var second = Assert.Single((await ann.HhsAsync("conflicts", "title", "--json")).Json).GetProperty("candidates")[1];

        await CarryAsync(cid, ann);
        await Fails(ann, ExitCode.Refused, "the conflicting values have changed", "resolve", "title", "2");
        await Fails(ann, ExitCode.BadInput, "not the entry of a conflicting value", "resolve", "title", "AAAAAAAAAAAA");
        await Do(ann, "resolve", "title", second.GetProperty("entry").GetString()!);
        Assert.Equal(second.GetProperty("value").GetString(), (await Show(ann, "title")).GetProperty("value").GetString());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task With_the_at_option_list_indices_refer_to_the_shown_version_and_the_output_names_the_item()
    {
        using DataFolder data = new();
        await Do(data, "create", "list", "steps");
        await Do(data, "insert", "steps", "0", "mix", "rest", "bake");
        string seen = (await Show(data, "steps")).GetProperty("frontier")[0].GetString()!;
        await Do(data, "insert", "steps", "0", "shop");

        Assert.Equal("deleted 1: rest", (await data.HhsAsync("delete", "steps", "1", "--at", seen)).Output.Trim());
        Assert.StartsWith("moved 1 item: mix", (await data.HhsAsync("move", "steps", "0", "-1", "--at", seen)).Output, StringComparison.Ordinal);
        await Do(data, "insert", "steps", "2", "heat", "--at", seen);
        Assert.Equal(["shop", "heat", "bake", "mix"], (await Show(data, "steps")).GetProperty("items").EnumerateArray().Select(item => item.GetString()));
    }

    private static async Task CarryAsync(DataFolder from, params DataFolder[] others)
    {
        string archive = Path.Combine(from.Path, "title.hhs");
        await Do(from, "export", "title", "--archive", archive);
        foreach (var to in others) await Do(to, "import", archive);
    }
}
