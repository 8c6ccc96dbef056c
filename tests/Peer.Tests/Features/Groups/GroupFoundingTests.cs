using Hhs.Groups;

namespace Hhs.Peer.Tests.Groups;

/// <summary>The founder's device has the group's first entry and its name, but no rules.</summary>
public sealed class GroupFoundingTests : TroubledClubs
{
    [Fact(Timeout = Hang.Test)]
    public async Task A_founding_that_stopped_after_the_name_still_reaches_the_sealer_at_its_address()
    {
        var (relay, ann) = (await RelayAsync(), await NodeAsync("ann"));
        var payload = new DeviceGroups(ann.Device).NewPayload(relay.KeyId);
        await ann.Device.OpenGroupAsync("club", replacesRefused: false, () => payload, _ => Task.CompletedTask, Cancel);
        await ann.DisposeAsync();

        var club = await (await NodeAsync("ann")).Groups.OpenAsync<Club>("club", Rules, sealer: $"{relay.Address()}", Cancel);

        await FinalAsync(PostAsync(club, "first"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_founder_from_an_older_backup_whose_download_stopped_after_the_first_entry_does_not_found_the_group_again()
    {
        var relay = await RelayAsync();
        await using (var early = await NodeAsync("ann")) await early.Groups.OpenAsync<Club>("earlier", Rules, cancel: Cancel);
        CopyFolder("ann", "backup");
        var ann = await NodeAsync("ann", relay);
        var founded = await OpenAsync(ann.Groups);
        await FinalAsync(PostAsync(founded, "first"));
        var (create, rules) = (await (await ann.OpenAsync(founded.Id, Cancel)).LogAsync(Cancel).FirstAsync(Cancel), await founded.RulesAsync(Cancel));
        await ann.DisposeAsync();

        var restored = await NodeAsync("backup");
        await restored.Device.Host.ImportAsync(create.Hash, [create]);
        await restored.Device.Host.NameAsync("club", create.Hash);
        string updatedRules = Rules.Replace("after.by == author", "false", StringComparison.Ordinal);
        var club = await restored.Groups.OpenAsync<Club>("club", updatedRules, cancel: Cancel);
        restored.Peers.Add(relay.Address());
        await WhenAsync(club, status => status.IsReady);

        Assert.Equal(rules, await club.RulesAsync(Cancel));
        await ShowsFinalAsync(club, "first");
    }
}
