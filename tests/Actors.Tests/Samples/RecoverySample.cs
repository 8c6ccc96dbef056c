using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Settings;

namespace Hhs.Actors.Tests.Samples;

/// <summary>The sample of docs/peer-to-peer/recovery.md.</summary>
public sealed class RecoverySample
{
    record Loan(string By);
    record Club(MapMember<Loan> Loans);

    [Fact(Timeout = Hang.Test)]
    public async Task The_recovery_phrase_adds_a_device_to_a_group_and_removes_it()
    {
        await using var laptop = await HhsNode.StartAsync(new() { Listen = [new("ws://127.0.0.1:0")] });
        await using var tablet = await HhsNode.StartAsync(new() { Peers = [laptop.Address()] });
        var club = await laptop.Groups.OpenAsync<Club>("club", """{ "maps": { "Loans": { "add": {} } } }""");
        await club.Map(maps => maps.Loans).PutAsync("drill", new(club.Me));
        await laptop.PrivateIndex.UpdateAsync();                     // otherwise a background task publishes the name

        string words = (await laptop.Devices.WordsAsync())!;         // show the phrase to the user
        await laptop.Devices.ForgetWordsAsync();                     // after the user has written it down

        await tablet.Devices.AddAsync(words);                        // on a new device, connected to the sealer
        var copy = await tablet.Groups.OpenAsync<Club>("club");
        await Eventually.Holds(async () => (await copy.ReadAsync(maps => maps.Loans)).ContainsKey("drill"), "the tablet has the loan");
        Assert.Contains($"{tablet.KeyId}", Assert.Single(await club.MembersAsync()).Devices);

        await laptop.Devices.RemoveAsync(words, tablet.KeyId);       // if the tablet is lost; ListAsync has the key ids
        Assert.DoesNotContain($"{tablet.KeyId}", Assert.Single(await club.MembersAsync()).Devices);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_recovery_phrase_adds_a_device_to_a_private_text_and_revokes_it()
    {
        await using var laptop = await HhsNode.StartAsync(new HhsSettings { Listen = [new Uri("ws://127.0.0.1:0")] });
        await using var tablet = await HhsNode.StartAsync(new HhsSettings { Peers = [laptop.Address()] });
        var diary = await laptop.TextAsync("diary", isPrivate: true);
        await diary.InsertAsync(0, "zebras");
        await laptop.PrivateIndex.UpdateAsync();                     // otherwise a background task publishes the name

        string words = (await laptop.Devices.WordsAsync())!;         // show the phrase to the user
        await laptop.Devices.ForgetWordsAsync();                     // after the user has written it down
        Assert.Null(await laptop.Devices.WordsAsync());

        await tablet.Devices.AddAsync(words);                        // on a new device, connected to the laptop or a relay
        var copy = await tablet.TextAsync("diary", isPrivate: true);
        await Eventually.Holds(async () => await copy.TextAsync() == "zebras", "the tablet reads the diary");
        await Eventually.Holds(async () => (await diary.Object.MembersAsync()).Single().Devices.Contains(tablet.KeyId), "the laptop knows the tablet");

        await laptop.Devices.RemoveAsync(words, tablet.KeyId);       // if the tablet is lost; ListAsync has the key ids
        Assert.DoesNotContain(tablet.KeyId, (await diary.Object.MembersAsync()).Single().Devices);
    }
}
