using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Spaces;
using Hhs.Actors.Tests;
using Hhs.Peer.Tests.App;

namespace Hhs.Peer.Tests.RuledSpaces;

/// <summary>The sealer of a space with rules, in apps that meet at a relay.</summary>
[Trait("Category", "Long")]
public sealed class SealerAppTests : Apps
{
    [Fact(Timeout = Hang.Test)]
    public async Task The_founder_appoints_her_new_laptop_which_then_seals_a_new_account()
    {
        var (relay, words) = (await RelayAsync(), "");
        await using (var lost = Start("lost", relay))
        {
            await OpenAccountAsync(await lost.RuledSpaceAsync<Bank>("bank", Rules, Cancel), "ann");
            words = (await lost.Devices.WordsAsync(Cancel))!;
            Assert.True(await lost.SyncAsync(Hang.Wait, Cancel));
        }
        var laptop = Start("laptop", relay);
        await Eventually.Holds(async () => (await laptop.Devices.AddAsync(words, Cancel)).Count == 1, "the space is recovered");
        var bank = await laptop.RuledSpaceAsync<Bank>("bank", null, Cancel);
        Assert.False((await bank.SealerAsync(Cancel)).IsThisDevice);

        await bank.AppointSealerAsync(words, cancel: Cancel);

        Assert.True(await (await OpenAccountAsync(bank, "cy")).WhenFinalAsync(Cancel));
        Assert.Equal(["ann", "cy"], (await bank.ReadFinalAsync(all => all.Accounts, Cancel)).Keys.Order(StringComparer.Ordinal));
        Assert.True(await bank.SealerAsync(Cancel) is { IsThisDevice: true, MayWrite: true, Unsealed: 0 });
    }

    [Fact(Timeout = Hang.Test)]
    public async Task SyncAsync_seals_before_it_returns_although_the_space_is_not_opened()
    {
        await using (var offline = Start("ann")) await OpenAccountAsync(await offline.RuledSpaceAsync<Bank>("bank", Rules, Cancel), "ann");
        await using (var online = Start("ann", await RelayAsync())) Assert.True(await online.SyncAsync(Hang.Wait, Cancel));
        var bank = await Start("ann").RuledSpaceAsync<Bank>("bank", Rules, Cancel);
        Assert.Equal(0, (await bank.SealerAsync(Cancel)).Unsealed);
    }

    private static Task<TransactionOutcome> OpenAccountAsync(IRuledSpace<Bank> bank, string key) =>
        bank.TransactAsync((all, tx) => tx.Put(all.Accounts, key, new(5)), cancel: Cancel);

    private sealed record Account(long Hours);

    private sealed record Bank(MapMember<Account> Accounts);

    private const string Rules = """{ "maps": { "Accounts": { "fields": { "hours": "int" }, "add": { "Managers open accounts.": "right != 'write'" } } } }""";
}
