using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Tests;
using Hhs.Loop;
using Hhs.Replicas;

namespace Hhs.Peer.Tests.App;

/// <summary>People who share the private map "forum" through a relay, on an <see cref="HhsPeer"/> or on an <see cref="HhsNode"/>.</summary>
public abstract class SharingUsers : Apps
{
    private HhsNode? _relay;

    private protected HhsNode Relay => _relay!;

    private protected async Task<User> UserAsync(string name, bool isNode = false, TimeProvider? clock = null)
    {
        _relay ??= await RelayAsync();
        if (isNode)
        {
            var node = Ended(await HhsNode.StartAsync(new()
            {
                Peers = [_relay.Address()], Introduce = false, Clock = clock ?? TimeProvider.System, Objects = new() { FetchTimeout = Hang.Wait },
            }));
            await Eventually.Holds(async () => (await node.Peers.ListAsync()).Count > 0, "the node has reached the relay");
            return new(node, node.Map<string>("forum", isPrivate: true), node.Devices, node.Members, node.Device, new());
        }
        var line = new Line();
        var peer = Ended(new HhsPeer { Folder = FolderOf(name), Peers = [$"{_relay.Address()}"], Warn = Warnings.Enqueue, Connect = line.ConnectAsync });
        await Eventually.Holds(() => peer.Connections.Any(state => state.IsConnected), "the app has reached the relay");
        return new(peer, peer.Map<string>("forum", isPrivate: true), peer.Devices, peer.Members, peer.Opened.Device, line);
    }

    /// <summary>Ann, whose forum has the item "welcome", and is at the relay.</summary>
    private protected async Task<User> FounderAsync(bool isNode = false)
    {
        var ann = await UserAsync("Ann", isNode);
        await ann.Forum.PutAsync("welcome", "hello");
        await ann.SyncAsync();
        return ann;
    }

    /// <summary>A person who has joined the forum, and of whom the inviter knows.</summary>
    private protected async Task<User> GuestAsync(User inviter, string name, MemberRight right = MemberRight.Write, bool isNode = false)
    {
        var guest = await UserAsync(name, isNode);
        await guest.Forum.JoinAsync(await inviter.Forum.InviteAsync(right));
        await inviter.SeesRightAsync(guest, right);
        return guest;
    }

    private protected static async Task<string> RefusalAsync(Task call) => (await Assert.ThrowsAsync<HhsException>(() => call)).Message;

    private protected sealed record User(
        IAsyncDisposable App, IReplicatedMap<string> Forum, UserDevices Devices, PrivateMembers Members, Device Device, Line Line)
    {
        public async Task<ObjectHandle> GroupAsync() => (await Forum.RecordAsync()).Object;

        public async Task SyncAsync()
        {
            if (App is HhsPeer peer) Assert.True(await peer.SyncAsync(Hang.Wait, Cancel));
            else await new SyncWait(SyncGoal.Both).WaitAsync(await GroupAsync(), Cancel);
        }

        public async Task<MemberRight?> RightOfAsync(User other)
        {
            var person = await other.Devices.PersonIdAsync();
            return (await (await GroupAsync()).MembersAsync()).SingleOrDefault(member => member.Person == person)?.Right;
        }

        public Task SeesRightAsync(User other, MemberRight? right) => Eventually.Holds(async () => await RightOfAsync(other) == right, $"the role is {right}");

        public Task ReadsAsync(string key) =>
            Eventually.Holds(async () => await CollectionObject.OrDefaultAsync(Forum.GetAsync(key)) is not null, $"'{key}' has arrived");
    }

    /// <summary>The connections of an app, which can hold back all that the app sends.</summary>
    private protected sealed class Line
    {
        private volatile TaskCompletionSource? _held;

        public void Hold() => _held = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public void Release() => _held!.SetResult();

        public async Task<IFrameTransport> ConnectAsync(Uri address) => new Frames(this, await WebSocketFrames.ConnectAsync(address));

        private sealed class Frames(Line line, IFrameTransport inner) : IFrameTransport
        {
            private Task _sent = Task.CompletedTask;

            public Task SendAsync(ReadOnlyMemory<byte> frame) => _sent = SendAfterAsync(Task.WhenAll(_sent, line._held?.Task ?? _sent), frame.ToArray());

            public Task<byte[]?> ReceiveAsync() => inner.ReceiveAsync();

            public void Close(string reason) => inner.Close(reason);

            private async Task SendAfterAsync(Task before, byte[] frame)
            {
                await before;
                await inner.SendAsync(frame);
            }
        }
    }
}
