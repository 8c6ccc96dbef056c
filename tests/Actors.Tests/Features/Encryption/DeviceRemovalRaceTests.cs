using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Protocols;
using Hhs.Replicas;
using static Hhs.Actors.Tests.Private.Devices;

namespace Hhs.Actors.Tests.Private;

/// <summary>A node copies a device's revocation into its objects in the background, while the removal of that device is still running.</summary>
public sealed class DeviceRemovalRaceTests : IAsyncDisposable
{
    private readonly Devices _devices = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public ValueTask DisposeAsync() => _devices.DisposeAsync();

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task A_removal_reports_the_revoked_invitation_even_if_the_background_work_has_closed_it()
    {
        var laptop = await _devices.NewAsync();
        var diary = await TextAsync(laptop, "diary", "zebras");
        string words = await WriteDownAsync(laptop);
        var tablet = await _devices.NewAsync(laptop, words);
        var link = SecretKey.Generate(SystemRandom.Instance);
        await (await tablet.OpenAsync(diary, Cancel)).OpenInvitationAsync(link, new(MemberRight.Write, Uses: 5, Expires: null, For: null), Cancel);
        await CarryAsync(tablet, laptop);
        var host = new DelayedHost(laptop.Runtime.Host, async () =>
        {
            await laptop.PrivateIndex.UpdateAsync();
            await (await laptop.OpenAsync(diary, Cancel)).ApplyAsync(new LinkMessages.Tend(), Cancel);
        });

        var removed = await new DeviceRemoval(host, laptop.PrivateIndex.Home, OwnDevices.ParsePhrase(words)).RunAsync(tablet.KeyId, Cancel);

        var inDiary = Assert.Single(removed.Objects);
        Assert.Equal(link.KeyId, Assert.Single(inDiary.Closed).Link);
        Assert.Empty(inDiary.Open);
    }

    /// <summary>Lets other work finish before it hands out an object.</summary>
    private sealed class DelayedHost(IPersonHost host, Func<Task> otherWork) : IPersonHost
    {
        public IJournal Journal => host.Journal;

        public SecretKey Identity => host.Identity;

        public string DeviceName => host.DeviceName;

        public TimeSpan PeerTimeout => host.PeerTimeout;

        public async Task<ObjectHandle> FollowAsync(ContentHash id)
        {
            await otherWork();
            return await host.FollowAsync(id);
        }

        public Task<bool> HasPeersAsync() => host.HasPeersAsync();

        public Task<bool> IsConnectedAsync() => host.IsConnectedAsync();

        public void Unfollow(ContentHash id) => host.Unfollow(id);

        public Task ImportAsync(ContentHash id, IReadOnlyList<Entry> entries) => host.ImportAsync(id, entries);

        public Task NameAsync(string name, ContentHash id) => host.NameAsync(name, id);

        public Task DropAsync(ContentHash id) => host.DropAsync(id);

        public void Dial(ObjectInvitation invitation) => host.Dial(invitation);
    }
}
