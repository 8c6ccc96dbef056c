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
}
