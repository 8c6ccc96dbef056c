using Akka.Actor;
using Hhs.Actors.Objects;
using Hhs.Actors.Settings;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Capabilities;
using Hhs.Model.Types.Counter;
using Hhs.Model.Types.GrowSet;
using Hhs.Model.Types.Log;
using Hhs.Model.Types.Record;
using Hhs.Model.Types.Register;
using Hhs.Model.Types.Sequence;
using Hhs.Model.Types.Set;
using Hhs.Model.Types.Space;
using Hhs.Model.Types.Text;

namespace Hhs.Actors.Node;

// Objects of each type, by their names at this node and by their ids. Source: docs/types/README.md.
public sealed partial class HhsNode
{
    /// <summary>A seed that nobody else has or can guess: an object that is made with it has an id of its own.</summary>
    public static string NewSeed() => SystemRandom.NewSeed();

    /// <summary>The text with a name.</summary>
    /// <remarks>
    /// A name that is new here makes a new object. Initial contents, options and the authority count only then.
    /// The handle stays with its object, also if the name goes to another.
    /// </remarks>
    /// <param name="name">What the object is called at this node, also by <c>hhs</c>.</param>
    /// <param name="isPrivate">Whether only its members read it. Your other devices find it by the name.</param>
    /// <param name="authority">Access rules, see <see cref="CapabilitiesHandle.Require"/>. With null, anybody who knows its id may do anything.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <exception cref="HhsException">The name is that of another type of object, or of an open one where you ask for a private one.</exception>
    public Task<TextHandle> TextAsync(string name, bool isPrivate = false, AuthorityRules? authority = null, CancellationToken cancel = default) =>
        TypedHandles.NamedAsync<TextHandle>(Device, name, TextPayloads.Create, isPrivate, authority, cancel);

    /// <summary>The sequence with a name: a list of JSON values.</summary>
    /// <inheritdoc cref="TextAsync"/>
    public Task<SequenceHandle> SequenceAsync(string name, bool isPrivate = false, AuthorityRules? authority = null, CancellationToken cancel = default) =>
        TypedHandles.NamedAsync<SequenceHandle>(Device, name, SequencePayloads.Create, isPrivate, authority, cancel);

    /// <summary>The log of JSON values with a name.</summary>
    /// <inheritdoc cref="TextAsync"/>
    public Task<LogHandle> LogAsync(string name, bool isPrivate = false, AuthorityRules? authority = null, CancellationToken cancel = default) =>
        TypedHandles.NamedAsync<LogHandle>(Device, name, LogPayloads.Create, isPrivate, authority, cancel);

    /// <summary>The counter with a name. A new one begins at <paramref name="initial"/>.</summary>
    /// <inheritdoc cref="TextAsync"/>
    public Task<CounterHandle> CounterAsync(
        string name, long initial = 0, bool isPrivate = false, AuthorityRules? authority = null, CancellationToken cancel = default) =>
        TypedHandles.NamedAsync<CounterHandle>(Device, name, seed => CounterPayloads.Create(seed, initial), isPrivate, authority, cancel);

    /// <summary>The register with a name. A new one has the value <paramref name="initial"/>, or none.</summary>
    /// <inheritdoc cref="TextAsync"/>
    public Task<RegisterHandle> RegisterAsync(
        string name, Literal? initial = null, bool isPrivate = false, AuthorityRules? authority = null, CancellationToken cancel = default) =>
        TypedHandles.NamedAsync<RegisterHandle>(Device, name, seed => RegisterPayloads.Create(seed, initial), isPrivate, authority, cancel);

    /// <summary>The grow-only set with a name. A new one has the elements <paramref name="initial"/>.</summary>
    /// <inheritdoc cref="TextAsync"/>
    public Task<GrowSetHandle> GrowSetAsync(
        string name, IReadOnlyList<Literal>? initial = null, bool isPrivate = false, AuthorityRules? authority = null, CancellationToken cancel = default) =>
        TypedHandles.NamedAsync<GrowSetHandle>(Device, name, seed => GrowSetPayloads.Create(seed, [.. initial ?? []]), isPrivate, authority, cancel);

    /// <summary>The record with a name. A <paramref name="schema"/> refuses other fields than its own, except with <paramref name="isOpen"/>.</summary>
    /// <inheritdoc cref="TextAsync"/>
    public Task<RecordHandle> RecordAsync(
        string name, Literal.Map? initial = null, IReadOnlyDictionary<string, FieldRule>? schema = null, bool isOpen = false,
        bool isPrivate = false, AuthorityRules? authority = null, CancellationToken cancel = default) =>
        TypedHandles.NamedAsync<RecordHandle>(Device, name, seed => RecordPayloads.Create(seed, initial, schema, isOpen), isPrivate, authority, cancel);

    /// <summary>The set with a name. <paramref name="options"/> changes the defaults of a new one: <c>set => set with { ... }</c>.</summary>
    /// <inheritdoc cref="TextAsync"/>
    public Task<SetHandle> SetAsync(
        string name, Func<SetOptions, SetOptions>? options = null, bool isPrivate = false, AuthorityRules? authority = null,
        CancellationToken cancel = default) => TypedHandles.NamedAsync<SetHandle>(
            Device, name, seed => SetPayloads.Create(With(new() { Seed = seed, Authority = authority }, options), false), isPrivate, null, cancel);

    /// <summary>The space with a name. You are the creator of a new one, and <paramref name="options"/> changes its defaults.</summary>
    /// <inheritdoc cref="TextAsync"/>
    public Task<SpaceHandle> SpaceAsync(string name, Func<SpaceOptions, SpaceOptions>? options = null, CancellationToken cancel = default) =>
        TypedHandles.NamedAsync<SpaceHandle>(
            Device, name, seed => SpacePayloads.Create(With(new() { Seed = seed, Creators = [PublicKey] }, options)), isPrivate: false, null, cancel);

    /// <summary>The permissions object with a name. A name that is new here makes a new one, and you are its creator.</summary>
    /// <param name="name">What the object is called at this node, also by <c>hhs</c>.</param>
    /// <param name="capabilities">The permissions of a new one, each with the names of those that manage it, or <c>creator</c>.</param>
    /// <param name="forOriginals">Makes the type of the TypeScript version (docs/permissions.md#two-types); otherwise ours.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <exception cref="HhsException">The name is that of another type of object.</exception>
    public Task<CapabilitiesHandle> CapabilitiesAsync(
        string name, IReadOnlyDictionary<string, string[]>? capabilities = null, bool forOriginals = false, CancellationToken cancel = default) =>
        TypedHandles.NamedAsync<CapabilitiesHandle>(Device, name, seed => CapabilityPayloads.Create(
            forOriginals ? CapabilityType.Original : CapabilityType.Ours, seed, [PublicKey], capabilities ?? new Dictionary<string, string[]>()),
            isPrivate: false, null, cancel);

    /// <inheritdoc cref="OpenAsync(ContentHash, CancellationToken)"/>
    public Task<ObjectHandle> OpenAsync(ContentHash id) => OpenAsync(id, CancellationToken.None);

    /// <summary>Opens an object that is stored here or that a peer has; the rest of it arrives as peers supply it.</summary>
    /// <param name="id">The object's id.</param>
    /// <param name="cancel">Ends the wait for peers.</param>
    /// <exception cref="HhsException">
    /// No peer had it in time, or it is of another type than the handle.
    /// <see cref="FollowAsync(ContentHash, CancellationToken)"/> waits for as long as it takes.
    /// </exception>
    public Task<ObjectHandle> OpenAsync(ContentHash id, CancellationToken cancel) => OpenAsync(id, "", cancel);

    /// <inheritdoc cref="OpenAsync(ContentHash, CancellationToken)"/>
    /// <typeparam name="THandle">The handle of its type, such as <see cref="TextHandle"/>.</typeparam>
    public async Task<THandle> OpenAsync<THandle>(ContentHash id, CancellationToken cancel = default) where THandle : class =>
        await TypedHandles.OfAsync<THandle>(await OpenAsync(id, TypedHandles.TypeIdOf<THandle>(), cancel).ConfigureAwait(false), cancel).ConfigureAwait(false);

    /// <summary>A handle of an object that may not be here yet: answered at once, and filled when a peer that has the object is connected.</summary>
    /// <remarks>
    /// Until then, reading and writing throw <see cref="ObjectNotHereException"/>, and <see cref="ObjectHandle.WhenHereAsync"/> waits.
    /// The changes of the handle begin with all that there is.
    /// The object is looked for as long as the node runs, or until <see cref="NodeObjects.Unfollow"/>. After a restart, follow it again.
    /// </remarks>
    /// <exception cref="HhsException">
    /// Too many followed objects are still missing (<c>hhs.objects.awaited-max</c>), or it is here and of another type than the handle.
    /// </exception>
    public Task<ObjectHandle> FollowAsync(ContentHash id, CancellationToken cancel = default) => FollowAsync(id, "", cancel);

    /// <inheritdoc cref="FollowAsync(ContentHash, CancellationToken)"/>
    /// <typeparam name="THandle">The handle of its type, such as <see cref="TextHandle"/>.</typeparam>
    public async Task<THandle> FollowAsync<THandle>(ContentHash id, CancellationToken cancel = default) where THandle : class =>
        await TypedHandles.OfAsync<THandle>(await FollowAsync(id, TypedHandles.TypeIdOf<THandle>(), cancel).ConfigureAwait(false), cancel)
            .ConfigureAwait(false);

    private async Task<ObjectHandle> OpenAsync(ContentHash id, string type, CancellationToken cancel)
    {
        var within = _link.FetchTimeout + NodeLink.AnswerWithin;
        var status = await _link.AskAsync<ObjectProtocol.Status>(new ObjectsProtocol.Open(id), within, cancel).ConfigureAwait(false);
        ObjectHandle.RequireType(id, status.TypeId, type);
        return new(_link, id) { TypeId = status.TypeId };
    }

    private async Task<ObjectHandle> FollowAsync(ContentHash id, string type, CancellationToken cancel)
    {
        var handle = new ObjectHandle(_link, id) { Followed = type };
        try
        {
            string typeId = (await handle.StatusAsync(cancel).ConfigureAwait(false)).TypeId;
            ObjectHandle.RequireType(id, typeId, type);
            handle.TypeId = typeId;
        }
        catch (ObjectNotHereException)
        {
            await _link.AskAsync<Status.Success>(new AwaitedActor.Await(id), cancel: cancel).ConfigureAwait(false);
        }
        return handle;
    }

    private static T With<T>(T defaults, Func<T, T>? options) => options is null ? defaults : options(defaults);
}
