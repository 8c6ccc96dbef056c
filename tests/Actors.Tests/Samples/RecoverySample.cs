using Hhs.Actors.Node;
using Hhs.Actors.Settings;

namespace Hhs.Actors.Tests.Samples;

/// <summary>The sample of docs/peer-to-peer/recovery.md.</summary>
public sealed class RecoverySample
{
    [Fact(Timeout = Hang.Test)]
    public async Task The_recovery_phrase_adds_a_device_and_revokes_it()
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
