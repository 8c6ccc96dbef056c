using System.Runtime.InteropServices;
using Hhs.Actors.Objects;
using Hhs.Actors.Settings;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Types;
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

// Objects of each type: created as new ones, or by a seed, since the same options and seed give the same object; opened; followed.
// Whoever passes an authority (CapabilitiesHandle.Require) lets only holders of its capabilities write.
public sealed partial class HhsNode
{
    /// <summary>A seed that nobody else has or can guess: an object that is made with it has an id of its own.</summary>
    /// <remarks>The methods that take no seed use one. Whoever knows an object's id can read it, and write to it unless it has an authority.</remarks>
    public static string NewSeed() => SystemRandom.NewSeed();

    /// <summary>Creates a new set of values.</summary>
    /// <param name="authority">
    /// Access rules (<c>add</c>, <c>delete</c>), see <see cref="CapabilitiesHandle.Require"/>. With null, anybody who knows its id may do anything.
    /// </param>
    /// <param name="cancel">Ends the wait.</param>
    public Task<SetHandle> CreateSetAsync([Optional] AuthorityRules? authority, CancellationToken cancel) =>
        CreateSetAsync(new SetOptions { Seed = NewSeed(), Authority = authority }, forOriginals: false, cancel);

    /// <summary>Creates a set of the TypeScript original's type, or opens the one that these options make.</summary>
    /// <remarks>
    /// Equal options and seeds make the same object on every node.
    /// In this type, equal operations of two people on one version are one (docs/types/set.md).
    /// Pass <c>forOriginals: false</c> for a set that you do not share with originals.
    /// </remarks>
    public Task<SetHandle> CreateSetAsync(SetOptions options, CancellationToken cancel = default) => CreateSetAsync(options, forOriginals: true, cancel);

    /// <summary>Creates a set; a set with the same arguments is the same object, on whatever node, and is opened.</summary>
    /// <param name="options">Its options.</param>
    /// <param name="forOriginals">Makes the original's type, to be shared with its peers; otherwise ours.</param>
    /// <param name="cancel">Ends the wait.</param>
    public async Task<SetHandle> CreateSetAsync(SetOptions options, bool forOriginals, CancellationToken cancel = default) =>
        new(await CreateAsync(SetPayloads.Create(Given.NotNull(options), forOriginals), cancel).ConfigureAwait(false));

    /// <summary>Creates a set of the TypeScript original's type that is shared with one version of it.</summary>
    /// <param name="options">Its options.</param>
    /// <param name="original">The version, see <see cref="OriginalVersion"/>.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <exception cref="ArgumentException">No such version is known here.</exception>
    public async Task<SetHandle> CreateSetAsync(SetOptions options, string original, CancellationToken cancel = default) =>
        new(await CreateAsync(SetPayloads.Create(Given.NotNull(options), forOriginals: true), original, cancel).ConfigureAwait(false));

    /// <inheritdoc cref="OpenAsync(ContentHash, CancellationToken)"/>
    public Task<SetHandle> OpenSetAsync(ContentHash id) => OpenSetAsync(id, CancellationToken.None);

    /// <inheritdoc cref="OpenAsync(ContentHash, CancellationToken)"/>
    public async Task<SetHandle> OpenSetAsync(ContentHash id, CancellationToken cancel) =>
        new(await OpenAsync(id, NativeSetType.Id, cancel).ConfigureAwait(false));

    /// <inheritdoc cref="FollowAsync(ContentHash, CancellationToken)"/>
    public async Task<SetHandle> FollowSetAsync(ContentHash id, CancellationToken cancel = default) =>
        new(await FollowAsync(id, NativeSetType.Id, cancel).ConfigureAwait(false));

    /// <summary>Creates a new counter.</summary>
    /// <param name="initial">What it begins at.</param>
    /// <param name="authority">Access rules (<c>add</c>); null: anybody who knows its id, anything.</param>
    /// <param name="cancel">Ends the wait.</param>
    public Task<CounterHandle> CreateCounterAsync([Optional] long initial, [Optional] AuthorityRules? authority, CancellationToken cancel) =>
        CreateCounterAsync(NewSeed(), initial, authority, cancel);

    /// <summary>Creates a counter, or opens the one that these arguments make.</summary>
    /// <param name="seed">Equal options and seeds make the same object on every node. For a new one, pass <see cref="NewSeed"/> or no seed.</param>
    /// <param name="initial">What it begins at.</param>
    /// <param name="authority">Access rules (<c>add</c>); null: anybody who knows its id, anything.</param>
    /// <param name="cancel">Ends the wait.</param>
    public async Task<CounterHandle> CreateCounterAsync(string seed, [Optional] long initial, [Optional] AuthorityRules? authority, CancellationToken cancel) =>
        new(await CreateAsync(CounterPayloads.Create(seed, initial), authority, cancel).ConfigureAwait(false));

    /// <inheritdoc cref="OpenAsync(ContentHash, CancellationToken)"/>
    public Task<CounterHandle> OpenCounterAsync(ContentHash id) => OpenCounterAsync(id, CancellationToken.None);

    /// <inheritdoc cref="OpenAsync(ContentHash, CancellationToken)"/>
    public async Task<CounterHandle> OpenCounterAsync(ContentHash id, CancellationToken cancel) =>
        new(await OpenAsync(id, CounterType.Id, cancel).ConfigureAwait(false));

    /// <inheritdoc cref="FollowAsync(ContentHash, CancellationToken)"/>
    public async Task<CounterHandle> FollowCounterAsync(ContentHash id, CancellationToken cancel = default) =>
        new(await FollowAsync(id, CounterType.Id, cancel).ConfigureAwait(false));

    /// <summary>Creates a new register, without a value.</summary>
    /// <param name="authority">Access rules (<c>set</c>, <c>clear</c>); null: anybody who knows its id, anything.</param>
    /// <param name="cancel">Ends the wait.</param>
    public Task<RegisterHandle> CreateRegisterAsync([Optional] AuthorityRules? authority, CancellationToken cancel) =>
        CreateRegisterAsync(NewSeed(), null, authority, cancel);

    /// <summary>Creates a register, or opens the one that these arguments make.</summary>
    /// <param name="seed">Equal options and seeds make the same object on every node. For a new one, pass <see cref="NewSeed"/> or no seed.</param>
    /// <param name="initial">The value that it begins with; null for none.</param>
    /// <param name="authority">Access rules (<c>set</c>, <c>clear</c>); null: anybody who knows its id, anything.</param>
    /// <param name="cancel">Ends the wait.</param>
    public async Task<RegisterHandle> CreateRegisterAsync(
        string seed,
        [Optional] Literal? initial,
        [Optional] AuthorityRules? authority,
        CancellationToken cancel) =>
        new(await CreateAsync(RegisterPayloads.Create(seed, initial), authority, cancel).ConfigureAwait(false));

    /// <inheritdoc cref="OpenAsync(ContentHash, CancellationToken)"/>
    public Task<RegisterHandle> OpenRegisterAsync(ContentHash id) => OpenRegisterAsync(id, CancellationToken.None);

    /// <inheritdoc cref="OpenAsync(ContentHash, CancellationToken)"/>
    public async Task<RegisterHandle> OpenRegisterAsync(ContentHash id, CancellationToken cancel) =>
        new(await OpenAsync(id, RegisterType.Id, cancel).ConfigureAwait(false));

    /// <inheritdoc cref="FollowAsync(ContentHash, CancellationToken)"/>
    public async Task<RegisterHandle> FollowRegisterAsync(ContentHash id, CancellationToken cancel = default) =>
        new(await FollowAsync(id, RegisterType.Id, cancel).ConfigureAwait(false));

    /// <summary>Creates a new record.</summary>
    /// <param name="initial">The fields that it begins with.</param>
    /// <param name="schema">What its fields may hold; null for anything.</param>
    /// <param name="isOpen">Whether fields that the schema does not name are allowed.</param>
    /// <param name="authority">
    /// Access rules (<c>set</c>, <c>remove</c>, <c>add</c>, <c>keep</c>, <c>update</c>). With null, anybody who knows its id may do anything.
    /// </param>
    /// <param name="cancel">Ends the wait.</param>
    public Task<RecordHandle> CreateRecordAsync(
        [Optional] Literal.Map? initial,
        [Optional] IReadOnlyDictionary<string, FieldRule>? schema,
        [Optional] bool isOpen,
        [Optional] AuthorityRules? authority,
        CancellationToken cancel) =>
        CreateRecordAsync(NewSeed(), initial, schema, isOpen, authority, cancel);

    /// <summary>Creates a record, or opens the one that these arguments make.</summary>
    /// <param name="seed">Equal options and seeds make the same object on every node. For a new one, pass <see cref="NewSeed"/> or no seed.</param>
    /// <param name="initial">The fields that it begins with.</param>
    /// <param name="schema">What its fields may hold; null for anything.</param>
    /// <param name="isOpen">Whether fields that the schema does not name are allowed.</param>
    /// <param name="authority">
    /// Access rules (<c>set</c>, <c>remove</c>, <c>add</c>, <c>keep</c>, <c>update</c>). With null, anybody who knows its id may do anything.
    /// </param>
    /// <param name="cancel">Ends the wait.</param>
    public async Task<RecordHandle> CreateRecordAsync(
        string seed,
        [Optional] Literal.Map? initial,
        [Optional] IReadOnlyDictionary<string, FieldRule>? schema,
        [Optional] bool isOpen,
        [Optional] AuthorityRules? authority,
        CancellationToken cancel) =>
        new(await CreateAsync(RecordPayloads.Create(seed, initial, schema, isOpen), authority, cancel).ConfigureAwait(false));

    /// <inheritdoc cref="OpenAsync(ContentHash, CancellationToken)"/>
    public Task<RecordHandle> OpenRecordAsync(ContentHash id) => OpenRecordAsync(id, CancellationToken.None);

    /// <inheritdoc cref="OpenAsync(ContentHash, CancellationToken)"/>
    public async Task<RecordHandle> OpenRecordAsync(ContentHash id, CancellationToken cancel) =>
        new(await OpenAsync(id, RecordType.Id, cancel).ConfigureAwait(false));

    /// <inheritdoc cref="FollowAsync(ContentHash, CancellationToken)"/>
    public async Task<RecordHandle> FollowRecordAsync(ContentHash id, CancellationToken cancel = default) =>
        new(await FollowAsync(id, RecordType.Id, cancel).ConfigureAwait(false));

    /// <summary>Creates a new list.</summary>
    /// <param name="authority">Access rules (<c>insert</c>, <c>delete</c>, <c>move</c>); null: anybody who knows its id, anything.</param>
    /// <param name="cancel">Ends the wait.</param>
    public Task<SequenceHandle> CreateSequenceAsync([Optional] AuthorityRules? authority, CancellationToken cancel) =>
        CreateSequenceAsync(NewSeed(), authority, cancel);

    /// <summary>Creates a list, or opens the one that these arguments make.</summary>
    /// <param name="seed">Equal options and seeds make the same object on every node. For a new one, pass <see cref="NewSeed"/> or no seed.</param>
    /// <param name="authority">Access rules (<c>insert</c>, <c>delete</c>, <c>move</c>); null: anybody who knows its id, anything.</param>
    /// <param name="cancel">Ends the wait.</param>
    public async Task<SequenceHandle> CreateSequenceAsync(string seed, [Optional] AuthorityRules? authority, CancellationToken cancel) =>
        new(await CreateAsync(SequencePayloads.Create(seed), authority, cancel).ConfigureAwait(false));

    /// <inheritdoc cref="OpenAsync(ContentHash, CancellationToken)"/>
    public Task<SequenceHandle> OpenSequenceAsync(ContentHash id) => OpenSequenceAsync(id, CancellationToken.None);

    /// <inheritdoc cref="OpenAsync(ContentHash, CancellationToken)"/>
    public async Task<SequenceHandle> OpenSequenceAsync(ContentHash id, CancellationToken cancel) =>
        new(await OpenAsync(id, SequenceType.Id, cancel).ConfigureAwait(false));

    /// <inheritdoc cref="FollowAsync(ContentHash, CancellationToken)"/>
    public async Task<SequenceHandle> FollowSequenceAsync(ContentHash id, CancellationToken cancel = default) =>
        new(await FollowAsync(id, SequenceType.Id, cancel).ConfigureAwait(false));

    /// <summary>Creates a new text.</summary>
    /// <param name="authority">Access rules (<c>insert</c>, <c>delete</c>); null: anybody who knows its id, anything.</param>
    /// <param name="cancel">Ends the wait.</param>
    public Task<TextHandle> CreateTextAsync([Optional] AuthorityRules? authority, CancellationToken cancel) => CreateTextAsync(NewSeed(), authority, cancel);

    /// <summary>Creates a text, or opens the one that these arguments make.</summary>
    /// <param name="seed">Equal options and seeds make the same object on every node. For a new one, pass <see cref="NewSeed"/> or no seed.</param>
    /// <param name="authority">Access rules (<c>insert</c>, <c>delete</c>); null: anybody who knows its id, anything.</param>
    /// <param name="cancel">Ends the wait.</param>
    public async Task<TextHandle> CreateTextAsync(string seed, [Optional] AuthorityRules? authority, CancellationToken cancel) =>
        new(await CreateAsync(TextPayloads.Create(seed), authority, cancel).ConfigureAwait(false));

    /// <inheritdoc cref="OpenAsync(ContentHash, CancellationToken)"/>
    public Task<TextHandle> OpenTextAsync(ContentHash id) => OpenTextAsync(id, CancellationToken.None);

    /// <inheritdoc cref="OpenAsync(ContentHash, CancellationToken)"/>
    public async Task<TextHandle> OpenTextAsync(ContentHash id, CancellationToken cancel) =>
        new(await OpenAsync(id, TextType.Id, cancel).ConfigureAwait(false));

    /// <inheritdoc cref="FollowAsync(ContentHash, CancellationToken)"/>
    public async Task<TextHandle> FollowTextAsync(ContentHash id, CancellationToken cancel = default) =>
        new(await FollowAsync(id, TextType.Id, cancel).ConfigureAwait(false));

    /// <summary>Creates a new log.</summary>
    /// <param name="authority">Access rules (<c>append</c>); null: anybody who knows its id, anything.</param>
    /// <param name="cancel">Ends the wait.</param>
    public Task<LogHandle> CreateLogAsync([Optional] AuthorityRules? authority, CancellationToken cancel) => CreateLogAsync(NewSeed(), authority, cancel);

    /// <summary>Creates a log, or opens the one that these arguments make.</summary>
    /// <param name="seed">Equal options and seeds make the same object on every node. For a new one, pass <see cref="NewSeed"/> or no seed.</param>
    /// <param name="authority">Access rules (<c>append</c>); null: anybody who knows its id, anything.</param>
    /// <param name="cancel">Ends the wait.</param>
    public async Task<LogHandle> CreateLogAsync(string seed, [Optional] AuthorityRules? authority, CancellationToken cancel) =>
        new(await CreateAsync(LogPayloads.Create(seed), authority, cancel).ConfigureAwait(false));

    /// <inheritdoc cref="OpenAsync(ContentHash, CancellationToken)"/>
    public Task<LogHandle> OpenLogAsync(ContentHash id) => OpenLogAsync(id, CancellationToken.None);

    /// <inheritdoc cref="OpenAsync(ContentHash, CancellationToken)"/>
    public async Task<LogHandle> OpenLogAsync(ContentHash id, CancellationToken cancel) => new(await OpenAsync(id, LogType.Id, cancel).ConfigureAwait(false));

    /// <inheritdoc cref="FollowAsync(ContentHash, CancellationToken)"/>
    public async Task<LogHandle> FollowLogAsync(ContentHash id, CancellationToken cancel = default) =>
        new(await FollowAsync(id, LogType.Id, cancel).ConfigureAwait(false));

    /// <summary>Creates a new grow-only set.</summary>
    /// <param name="initial">The elements that it begins with; null for none.</param>
    /// <param name="authority">Access rules (<c>add</c>); null: anybody who knows its id, anything.</param>
    /// <param name="cancel">Ends the wait.</param>
    public Task<GrowSetHandle> CreateGrowSetAsync([Optional] IReadOnlyList<Literal>? initial, [Optional] AuthorityRules? authority, CancellationToken cancel) =>
        CreateGrowSetAsync(NewSeed(), initial, authority, cancel);

    /// <summary>Creates a grow-only set, or opens the one that these arguments make.</summary>
    /// <param name="seed">Equal options and seeds make the same object on every node. For a new one, pass <see cref="NewSeed"/> or no seed.</param>
    /// <param name="initial">The elements that it begins with; null for none.</param>
    /// <param name="authority">Access rules (<c>add</c>); null: anybody who knows its id, anything.</param>
    /// <param name="cancel">Ends the wait.</param>
    public async Task<GrowSetHandle> CreateGrowSetAsync(
        string seed,
        [Optional] IReadOnlyList<Literal>? initial,
        [Optional] AuthorityRules? authority,
        CancellationToken cancel) =>
        new(await CreateAsync(GrowSetPayloads.Create(seed, [.. initial ?? []]), authority, cancel).ConfigureAwait(false));

    /// <inheritdoc cref="OpenAsync(ContentHash, CancellationToken)"/>
    public Task<GrowSetHandle> OpenGrowSetAsync(ContentHash id) => OpenGrowSetAsync(id, CancellationToken.None);

    /// <inheritdoc cref="OpenAsync(ContentHash, CancellationToken)"/>
    public async Task<GrowSetHandle> OpenGrowSetAsync(ContentHash id, CancellationToken cancel) =>
        new(await OpenAsync(id, GrowSetType.Id, cancel).ConfigureAwait(false));

    /// <inheritdoc cref="FollowAsync(ContentHash, CancellationToken)"/>
    public async Task<GrowSetHandle> FollowGrowSetAsync(ContentHash id, CancellationToken cancel = default) =>
        new(await FollowAsync(id, GrowSetType.Id, cancel).ConfigureAwait(false));

    /// <summary>Creates a new capability object, with this node's identity as its creator.</summary>
    /// <param name="capabilities">Capability name to the names of those that manage it, or <c>creator</c>.</param>
    /// <param name="forOriginals">Makes the original's type, to be shared with its peers (docs/permissions.md#two-types); otherwise ours.</param>
    /// <param name="cancel">Ends the wait.</param>
    public Task<CapabilitiesHandle> CreateCapabilitiesAsync(
        IReadOnlyDictionary<string, string[]> capabilities,
        [Optional] bool forOriginals,
        CancellationToken cancel) =>
        CreateCapabilitiesAsync(NewSeed(), capabilities, forOriginals, cancel);

    /// <summary>Creates a capability object, with this node's identity as its creator, or opens the one that these arguments make.</summary>
    /// <param name="seed">Tells objects with equal capabilities apart.</param>
    /// <param name="capabilities">Capability name to the names of those that manage it, or <c>creator</c>.</param>
    /// <param name="forOriginals">Makes the original's type, to be shared with its peers (docs/permissions.md#two-types); otherwise ours.</param>
    /// <param name="cancel">Ends the wait.</param>
    public async Task<CapabilitiesHandle> CreateCapabilitiesAsync(
        string seed,
        IReadOnlyDictionary<string, string[]> capabilities,
        [Optional] bool forOriginals,
        CancellationToken cancel) =>
        new(await CreateAsync(CapabilityPayloads.Create(
            forOriginals ? CapabilityType.Original : CapabilityType.Ours, seed, [PublicKey], Given.NotNull(capabilities)), cancel).ConfigureAwait(false));

    /// <summary>Creates a capability object of the TypeScript original's type that is shared with one version of it.</summary>
    /// <param name="seed">Tells objects with equal capabilities apart: <see cref="NewSeed"/> for a new one.</param>
    /// <param name="capabilities">Capability name to the names of those that manage it, or <c>creator</c>.</param>
    /// <param name="original">The version, see <see cref="OriginalVersion"/>.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <exception cref="ArgumentException">No such version is known here.</exception>
    public async Task<CapabilitiesHandle> CreateCapabilitiesAsync(
        string seed, IReadOnlyDictionary<string, string[]> capabilities, string original, CancellationToken cancel = default) =>
        new(await CreateAsync(CapabilityPayloads.Create(CapabilityType.Original, seed, [PublicKey], Given.NotNull(capabilities)), original, cancel)
            .ConfigureAwait(false));

    /// <inheritdoc cref="OpenAsync(ContentHash, CancellationToken)"/>
    public Task<CapabilitiesHandle> OpenCapabilitiesAsync(ContentHash id) => OpenCapabilitiesAsync(id, CancellationToken.None);

    /// <inheritdoc cref="OpenAsync(ContentHash, CancellationToken)"/>
    public async Task<CapabilitiesHandle> OpenCapabilitiesAsync(ContentHash id, CancellationToken cancel) =>
        new(await OpenAsync(id, CapabilityType.Ours.TypeId, cancel).ConfigureAwait(false));

    /// <inheritdoc cref="FollowAsync(ContentHash, CancellationToken)"/>
    public async Task<CapabilitiesHandle> FollowCapabilitiesAsync(ContentHash id, CancellationToken cancel = default) =>
        new(await FollowAsync(id, CapabilityType.Ours.TypeId, cancel).ConfigureAwait(false));

    /// <summary>Creates a new space without capabilities, with this node's identity as its creator, who alone may seal.</summary>
    public Task<SpaceHandle> CreateSpaceAsync(CancellationToken cancel = default) => MakeSpaceAsync(new() { Seed = NewSeed(), Creators = [PublicKey] }, cancel);

    /// <summary>Creates a space without capabilities, or opens the one that this node has made by this seed.</summary>
    /// <remarks>This node's identity is its creator, and only the creator may seal.</remarks>
    /// <param name="seed">Tells spaces of one creator apart. SQL and tables at this node find the space by it, if no object has that name.</param>
    /// <param name="cancel">Ends the wait.</param>
    public Task<SpaceHandle> CreateSpaceAsync(string seed, CancellationToken cancel = default) =>
        CreateSpaceAsync(new SpaceOptions { Seed = seed, Creators = [PublicKey] }, cancel);

    /// <summary>Creates a space.</summary>
    /// <remarks>SQL and tables at this node find the first space of a seed by that seed, if no object has that name.</remarks>
    /// <param name="options">Its creators, capabilities, and who may seal.</param>
    /// <param name="cancel">Ends the wait.</param>
    public async Task<SpaceHandle> CreateSpaceAsync(SpaceOptions options, CancellationToken cancel = default)
    {
        var space = await MakeSpaceAsync(Given.NotNull(options), cancel).ConfigureAwait(false);
        KeepSeed(options.Seed, space.Id);
        return space;
    }

    /// <inheritdoc cref="OpenAsync(ContentHash, CancellationToken)"/>
    public Task<SpaceHandle> OpenSpaceAsync(ContentHash id) => OpenSpaceAsync(id, CancellationToken.None);

    /// <inheritdoc cref="OpenAsync(ContentHash, CancellationToken)"/>
    public async Task<SpaceHandle> OpenSpaceAsync(ContentHash id, CancellationToken cancel) =>
        await ReadAsync(await OpenAsync(id, SpaceType.Id, cancel).ConfigureAwait(false), cancel).ConfigureAwait(false);

    /// <inheritdoc cref="FollowAsync(ContentHash, CancellationToken)"/>
    public async Task<SpaceHandle> FollowSpaceAsync(ContentHash id, CancellationToken cancel = default)
    {
        var handle = await FollowAsync(id, SpaceType.Id, cancel).ConfigureAwait(false);
        return handle.TypeId.Length > 0 ? await ReadAsync(handle, cancel).ConfigureAwait(false) : new(handle, null);
    }

    private async Task<SpaceHandle> MakeSpaceAsync(SpaceOptions options, CancellationToken cancel) =>
        await ReadAsync(await CreateAsync(SpacePayloads.Create(options), cancel).ConfigureAwait(false), CancellationToken.None).ConfigureAwait(false);

    private static async Task<SpaceHandle> ReadAsync(ObjectHandle handle, CancellationToken cancel) =>
        new(handle, await handle.AskAsync<SpaceCreate>(new SpaceMessages.GetCreate(), null, cancel).ConfigureAwait(false));

    private Task<ObjectHandle> CreateAsync(Literal.Map create, AuthorityRules? authority, CancellationToken cancel) =>
        CreateAsync(authority is null ? create : authority.WriteTo(create), cancel);
}
