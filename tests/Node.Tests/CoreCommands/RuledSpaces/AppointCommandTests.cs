using Hhs.Node.Output;
using static Hhs.Node.Tests.Commands.LostDeviceCommandTests;
using static Hhs.Node.Tests.Commands.TypeCommandsTests;

namespace Hhs.Node.Tests.Commands.Spaces;

[Trait("Category", "Long")]
public sealed class AppointCommandTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task The_phrase_appoints_a_sealer_and_removing_that_member_says_how_to_appoint_the_next()
    {
        using DataFolder ann = new(), bob = new();
        await Do(ann, "create", "space", "town", "--rules", ann.Write("rules.json", """{ "maps": { "Notes": { "fields": {}, "add": {} } } }"""));
        string words = (await ann.HhsAsync("id", "--words", "--json")).Json[0].GetProperty("words").GetString()!;
        string card = (await bob.HhsAsync("id", "--card", "--json")).Json[0].GetProperty("card").GetString()!, ofBob = await KeyId(bob);
        await Do(ann, "members", "town", "add", card);

        var appointed = await TypeAsync(ann, words, "seal", "town", "--appoint", "--device", ofBob);
        Assert.Contains($"the device {ofBob} is the sealer", appointed.Output, StringComparison.Ordinal);
        Assert.Contains("no peer could be asked first", appointed.Errors, StringComparison.Ordinal);
        await Fails(ann, ExitCode.Refused, "only the sealer may seal", "seal", "town");
        await Fails(ann, ExitCode.BadInput, "--device needs --appoint", "seal", "town", "--device", ofBob);
        var removed = await ann.HhsAsync("members", "town", "remove", ofBob);
        Assert.Contains("'hhs seal SPACE --appoint'", removed.Errors, StringComparison.Ordinal);
        Assert.Contains("Nothing becomes final", (await ann.HhsAsync("tx", "town", "--do", "Notes put a {}")).Errors, StringComparison.Ordinal);
        Assert.Equal(ExitCode.Refused, (await TypeAsync(ann, words, "seal", "town", "--appoint", "--device", ofBob)).Code);

        Assert.Contains("this device is the sealer", (await TypeAsync(ann, words, "seal", "town", "--appoint")).Output, StringComparison.Ordinal);
        await Do(ann, "seal", "town");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_command_warns_of_a_final_write_that_a_takeover_has_undone()
    {
        using DataFolder ann = new(), bob = new();
        string rules = ann.Write("rules.json", """{ "maps": { "Loans": { "fields": { "by": "string" }, "add": {} } } }""");
        string id = (await ann.HhsAsync("create", "space", "town", "--rules", rules, "--json")).Json[0].GetProperty("id").GetString()!;
        string words = (await ann.HhsAsync("id", "--words", "--json")).Json[0].GetProperty("words").GetString()!;
        await Do(ann, "members", "town", "add", (await bob.HhsAsync("id", "--card", "--json")).Json[0].GetProperty("card").GetString()!);
        await CarryAsync(ann, "town", bob);
        await Do(ann, "tx", "town", "--do", """Loans put drill {"by":"ann"}""");
        await Do(ann, "seal", "town");

        await Fails(bob, ExitCode.BadInput, "--force needs --appoint", "seal", id, "--force");
        Assert.Equal(ExitCode.Ok, (await TypeAsync(bob, words, "seal", id, "--appoint", "--force")).Code);
        await Do(bob, "tx", id, "--do", """Loans put drill {"by":"bob"}""");
        await Do(bob, "seal", id);
        await CarryAsync(bob, id, ann);

        Assert.Contains("1 final change was rolled back, 1 of yours", (await ann.HhsAsync("review", "town")).Errors, StringComparison.Ordinal);
    }

    private static async Task CarryAsync(DataFolder from, string space, DataFolder to)
    {
        string archive = Path.Combine(from.Path, "town.hhs");
        await Do(from, "export", space, "--archive", archive);
        await Do(to, "import", archive);
    }
}
