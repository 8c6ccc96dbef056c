using Hhs.Actors.LocalDevice;
using Hhs.Actors.Node;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Types.Counter;
using Hhs.Model.Types.GrowSet;
using Hhs.Model.Types.Log;
using Hhs.Model.Types.Record;
using Hhs.Model.Types.Register;
using Hhs.Model.Types.Sequence;
using Hhs.Model.Types.Set;
using Hhs.Model.Types.Space;
using Hhs.Model.Types.Text;

namespace Hhs.Peer;

// The other data types, under the names that a node has for them. Source: docs/types/README.md.
public sealed partial class HhsPeer
{
    /// <summary>The text with a name. A new name makes a new object. With a <see cref="Server"/>, a text that is not private is the server's.</summary>
    public Task<TextHandle> TextAsync(string name, bool isPrivate = false, CancellationToken cancel = default) => IsOfServer(name, "text", isPrivate)
        ? TypedHandles.NamedAsync<TextHandle>(this, name, TextPayloads.Create, isPrivate, null, cancel)
        : NamedAsync<TextHandle>(name, TextPayloads.Create, isPrivate, cancel);

    /// <summary>The sequence with a name: a list of JSON values.</summary>
    public Task<SequenceHandle> SequenceAsync(string name, bool isPrivate = false, CancellationToken cancel = default) =>
        NamedAsync<SequenceHandle>(name, SequencePayloads.Create, isPrivate, cancel);

    /// <summary>The log of JSON values with a name.</summary>
    public Task<LogHandle> LogAsync(string name, bool isPrivate = false, CancellationToken cancel = default) =>
        NamedAsync<LogHandle>(name, LogPayloads.Create, isPrivate, cancel);

    /// <summary>The counter with a name. A new one begins at <paramref name="initial"/>.</summary>
    public Task<CounterHandle> CounterAsync(string name, long initial = 0, bool isPrivate = false, CancellationToken cancel = default) =>
        NamedAsync<CounterHandle>(name, seed => CounterPayloads.Create(seed, initial), isPrivate, cancel);

    /// <summary>The register with a name: one JSON value.</summary>
    public Task<RegisterHandle> RegisterAsync(string name, Literal? initial = null, bool isPrivate = false, CancellationToken cancel = default) =>
        NamedAsync<RegisterHandle>(name, seed => RegisterPayloads.Create(seed, initial), isPrivate, cancel);

    /// <summary>The record with a name: named fields.</summary>
    public Task<RecordHandle> RecordAsync(string name, Literal.Map? initial = null, bool isPrivate = false, CancellationToken cancel = default) =>
        NamedAsync<RecordHandle>(name, seed => RecordPayloads.Create(seed, initial), isPrivate, cancel);

    /// <summary>The set with a name.</summary>
    public Task<SetHandle> SetAsync(string name, bool isPrivate = false, CancellationToken cancel = default) =>
        NamedAsync<SetHandle>(name, seed => SetPayloads.Create(new() { Seed = seed }, false), isPrivate, cancel);

    /// <summary>The set with a name from which nothing is ever removed.</summary>
    public Task<GrowSetHandle> GrowSetAsync(string name, bool isPrivate = false, CancellationToken cancel = default) =>
        NamedAsync<GrowSetHandle>(name, seed => GrowSetPayloads.Create(seed, []), isPrivate, cancel);

    /// <summary>The space with a name, for transactions. This device is the creator of a new one.</summary>
    public Task<SpaceHandle> SpaceAsync(string name, CancellationToken cancel = default) =>
        NamedAsync<SpaceHandle>(name, seed => SpacePayloads.Create(new() { Seed = seed, Creators = [PublicKey] }), isPrivate: false, cancel);

    /// <summary>Joins the object of an invitation, and returns when it is here. Its id then opens a handle of its type.</summary>
    /// <exception cref="HhsException">It is no invitation, or it lets nobody in any more.</exception>
    public async Task<ObjectHandle> JoinAsync(string invitation, CancellationToken cancel = default) =>
        await (await DeviceAsync(cancel).ConfigureAwait(false)).JoinAndEnterAsync(ObjectInvitations.Read(invitation), cancel).ConfigureAwait(false);

    /// <summary>A handle, such as <see cref="TextHandle"/>, of an object that may not be here yet. It is looked for from now on.</summary>
    public async Task<THandle> FollowAsync<THandle>(ContentHash id, CancellationToken cancel = default) where THandle : class
    {
        var handle = await (await OpenedForUserAsync(cancel).ConfigureAwait(false)).FollowAsync(id).ConfigureAwait(false);
        if (handle.TypeId.Length > 0) ObjectHandle.RequireType(id, handle.TypeId, TypedHandles.TypeIdOf<THandle>());
        return await TypedHandles.OfAsync<THandle>(handle, cancel).ConfigureAwait(false);
    }

    /// <summary>Deletes an object from this device, if connected peers show all its changes and attachments. Source: docs/deleting.md.</summary>
    /// <exception cref="HhsException">This may be the last copy of something.</exception>
    public async Task DropIfSyncedAsync(ContentHash id, CancellationToken cancel = default) =>
        await (await DeviceAsync(cancel).ConfigureAwait(false)).DropIfSyncedAsync(id, cancel).ConfigureAwait(false);

    private async Task<Device> DeviceAsync(CancellationToken cancel) => (await OpenedForUserAsync(cancel).ConfigureAwait(false)).Device;

    private async Task<THandle> NamedAsync<THandle>(string name, Func<string, Literal.Map> create, bool isPrivate, CancellationToken cancel) =>
        await TypedHandles.NamedAsync<THandle>(await DeviceAsync(cancel).ConfigureAwait(false), name, create, isPrivate, null, cancel).ConfigureAwait(false);
}
