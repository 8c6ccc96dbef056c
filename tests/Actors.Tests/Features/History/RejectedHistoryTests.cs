using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Actors.Tests.Collections;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Replicas;

namespace Hhs.Actors.Tests.History;

/// <summary>Neither the history nor the authors name the writer of a rejected write.</summary>
public sealed class RejectedHistoryTests : TwoNodes
{
    [Fact(Timeout = Hang.Test)]
    public async Task History_omits_a_write_that_was_concurrent_with_the_revocation_of_its_permission()
    {
        var (ann, tina) = (await StartAsync(), await StartAsync());
        var caps = await ann.CapabilitiesAsync("team", new Dictionary<string, string[]> { ["write"] = ["creator"] });
        await caps.AddIdentityAsync(tina.PublicKey);
        await caps.GrantAsync(tina.KeyId, "write");
        var jobs = (await ann.Objects.CreateAsync<RecordHandle>(authority: caps.Require(("set", "write")))).Object;
        await jobs.AdvanceReferenceAsync();
        await CheckAsync(jobs, ann, tina, async () =>
        {
            await caps.RevokeAsync(tina.KeyId, "write");
            await jobs.AdvanceReferenceAsync();
        });
    }

    [Fact(Timeout = Hang.Test)]
    public async Task History_of_an_encrypted_object_omits_a_write_that_was_concurrent_with_the_loss_of_write_access()
    {
        var (ann, tina) = (await StartAsync(), await StartAsync());
        var jobs = (await ann.Objects.CreateAsync<RecordHandle>(isPrivate: true)).Object;
        string card = await tina.Devices.CardAsync();
        await jobs.AddMemberAsync(card);
        await CheckAsync(jobs, ann, tina, async () =>
        {
            await jobs.RemoveMemberAsync(tina.KeyId);
            await jobs.AddMemberAsync(card, MemberRight.Read);
        });
    }

    [Fact(Timeout = Hang.Test)]
    public async Task History_omits_a_transaction_that_was_rolled_back()
    {
        var (ann, tina) = (await StartAsync(), await StartAsync());
        var space = await ann.Objects.CreateAsync<SpaceHandle>();
        var seats = await space.AddRecordAsync("seats");
        await SeparateWhenSyncedAsync(space.Object, ann, tina);
        var copy = await tina.OpenAsync<SpaceHandle>(space.Id);
        await space.TransactAsync(tx => tx.Require(seats.IsFree(1)).Set(seats, 1, "ann"));
        var hers = await copy.TransactAsync(tx => tx.Require(seats.IsFree(1)).Set(seats, 1, "tina"));
        Meet();
        await WhenArrivedAsync(space.Object, hers.Entry);

        // The member, and the transaction that has won.
        Assert.Equal(2, (await space.Object.HistoryAsync()).Sum(change => change.Entries));
    }

    private async Task CheckAsync(ObjectHandle jobs, HhsNode ann, HhsNode tina, Func<Task> takeRight)
    {
        await jobs.ApplyAsync(new RecordMessages.Set(("job/", Literal.Boolean.True)), new Byline("Ann"));
        var copy = await SeparateWhenSyncedAsync(jobs, ann, tina);
        var hers = await copy.ApplyAsync(new RecordMessages.Set(("job/", Literal.Boolean.True), ("hers/", Literal.Boolean.True)), new Byline("Tina"));
        Assert.Contains("Tina", await NamesAsync(copy, null));
        await takeRight();
        Meet();
        await WhenArrivedAsync(jobs, hers);

        Assert.Equal(["Ann"], await NamesAsync(jobs, null));
        // A later page of the history is asked for at a version that may lack the loss of the right.
        Assert.Equal(["Ann"], await NamesAsync(jobs, Position.Of(hers)));
        var authors = await jobs.QueryHistoryAsync<IReadOnlyDictionary<string, Authorship>>(
            now => new HistoryMessages.MapAuthors(now), at: null, cancel: default);
        Assert.Equal([("job", "Ann")], authors.Select(item => (item.Key, item.Value.Name)));
    }

    private async Task<ObjectHandle> SeparateWhenSyncedAsync(ObjectHandle original, HhsNode ann, HhsNode tina)
    {
        tina.Peers.Add(ann.Address());
        var copy = await tina.FollowAsync(original.Id);
        await copy.WhenHereAsync(TestContext.Current.CancellationToken);
        await Eventually.Holds(async () => (await VersionOf(copy)).Equals(await VersionOf(original)), "Tina has all");
        await PartAsync();
        return copy;
    }

    private static Task WhenArrivedAsync(ObjectHandle handle, ContentHash entry) =>
        Eventually.Holds(async () => await handle.LogAsync().AnyAsync(each => each.Hash == entry), "Ann has Tina's write");

    private static async Task<string[]> NamesAsync(ObjectHandle handle, Position? at) =>
        [.. (await handle.HistoryAsync(at)).SelectMany(change => change.By).Select(by => by.Name).OfType<string>().Distinct()];

    private static async Task<Position> VersionOf(ObjectHandle handle) => (await handle.StatusAsync()).Frontier;
}
