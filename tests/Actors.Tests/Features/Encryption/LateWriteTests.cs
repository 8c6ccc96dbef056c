using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Spaces;
using Hhs.Model.Dag;
using Hhs.Model.Json;
using Hhs.Model.Types.Record;
using Hhs.Replicas;
using static Hhs.Actors.Tests.Private.Devices;

namespace Hhs.Actors.Tests.Private;

/// <summary>Eve posts a file after she has lost the right to write. Others neither review the post nor download the file.</summary>
public sealed class LateWriteTests : IAsyncDisposable
{
    private readonly Devices _devices = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public ValueTask DisposeAsync() => _devices.DisposeAsync();

    [Fact(Timeout = Hang.Test)]
    public async Task The_file_is_wanted_once_an_owner_restores_the_post()
    {
        var ann = await _devices.NewAsync();
        var forum = await ann.Objects.CreateAsync<RecordHandle>(isPrivate: true, cancel: Cancel);
        var id = forum.Object.Id;
        var eve = await _devices.MemberAsync(ann, id);
        var removal = await forum.Object.RemoveMemberAsync(PersonOf(eve), Cancel);
        var hers = await eve.OpenAsync<RecordHandle>(id, Cancel);
        await hers.SetAsync("p", await PhotoAsync(eve));
        await CarryAsync(eve, ann, id);
        await CarryAsync(ann, eve, id);
        Assert.Equal(1, (await hers.Object.StatusAsync(Cancel)).OnlyHere);
        var before = await ScanAsync(forum.Object);
        Assert.Empty(before.Ids);

        await ann.Members.RestoreTextsAsync(id, removal, Cancel);

        Assert.NotEmpty((await ScanAsync(forum.Object, before.Version)).Ids);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task In_a_space_with_permissions_only_those_who_can_dismiss_the_post_review_it()
    {
        HhsNode ann = await _devices.NewAsync(), eve = await _devices.NewAsync(), cy = await _devices.NewAsync();
        var space = await ann.SpaceAsync("forum", defaults => defaults with
        {
            Capabilities = new Dictionary<string, IReadOnlyList<string>> { ["post"] = ["creator"] },
            Requires = new Dictionary<string, string> { ["transact"] = "post" },
        });
        var posts = await space.AddRecordAsync("posts");
        await space.Capabilities.AddIdentityAsync(eve.PublicKey);
        await space.Capabilities.GrantAsync(eve.KeyId, "post");
        await CarryAsync(ann, eve, space.Id);
        await space.Capabilities.RevokeAsync(eve.KeyId, "post");
        var (hers, photo) = (await eve.OpenAsync<SpaceHandle>(space.Id, Cancel), await PhotoAsync(eve));
        await hers.TransactAsync(tx => tx.Set(posts, "p", photo), OnConflict.Review);
        await CarryAsync(eve, ann, space.Id);
        foreach (var other in (HhsNode[])[eve, cy]) await CarryAsync(ann, other, space.Id);

        await AssertHiddenAsync(await cy.OpenAsync<SpaceHandle>(space.Id, Cancel));
        await AssertShownAsync(hers);
        Assert.Single(await space.ReviewAsync());
        Assert.Empty((await ScanAsync(space.Object)).Ids);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task In_private_objects_nobody_wants_the_file()
    {
        HhsNode ann = await _devices.NewAsync(), eve = await _devices.NewAsync();
        var photo = await PhotoAsync(eve);
        await CheckAsync<RecordHandle>(one => one.Object, one => one.SetAsync("p", photo));
        await CheckAsync<RecordHandle>(one => one.Object, one => one.AddNestedAsync("p", RecordPayloads.Create("n", Literal.Map.Of(("p", photo)))));
        await CheckAsync<RegisterHandle>(one => one.Object, one => one.SetAsync(photo));
        await CheckAsync<LogHandle>(one => one.Object, one => one.AppendAsync(photo));
        await CheckAsync<GrowSetHandle>(one => one.Object, one => one.AddAsync(photo));
        await CheckAsync<SequenceHandle>(one => one.Object, one => one.InsertAsync(0, [photo]));

        async Task CheckAsync<T>(Func<T, ObjectHandle> objectOf, Func<T, Task> post) where T : class
        {
            var obj = objectOf(await ann.Objects.CreateAsync<T>(isPrivate: true, cancel: Cancel));
            await obj.AddMemberAsync(await eve.Devices.CardAsync(Cancel), cancel: Cancel);
            await CarryAsync(ann, eve, obj.Id);
            await obj.RemoveMemberAsync(PersonOf(eve), Cancel);
            var before = await ScanAsync(obj);
            var hers = await eve.OpenAsync<T>(obj.Id, Cancel);
            await post(hers);
            await CarryAsync(eve, ann, obj.Id);

            Assert.NotEmpty((await ScanAsync(objectOf(hers))).Ids);
            Assert.Empty((await ScanAsync(obj, before.Version)).Ids);
            Assert.Empty((await ScanAsync(obj)).Ids);
        }
    }

    private static async Task AssertHiddenAsync(SpaceHandle space)
    {
        Assert.Empty(await space.ReviewAsync());
        Assert.Equal(0, (await space.ReadAsync()).OpenCount);
        Assert.Empty((await ScanAsync(space.Object)).Ids);
    }

    private static async Task AssertShownAsync(SpaceHandle space)
    {
        Assert.Single(await space.ReviewAsync());
        Assert.NotEmpty((await ScanAsync(space.Object)).Ids);
    }

    private static async Task<Literal> PhotoAsync(HhsNode node) => (await node.Attachments.AddAsync(new MemoryStream([1, 2, 3]), "fern.jpg")).ToLiteral();

    private static Task<NamingMessages.Naming> ScanAsync(ObjectHandle obj, Position? since = null) =>
        obj.AskAsync<NamingMessages.Naming>(new NamingMessages.GetNamed(since, [], InFull: false));
}
