using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Text.Json.Serialization.Metadata;
using Akka.Actor;
using Akka.Configuration;
using Hhs.Actors.Audiences;
using Hhs.Actors.Collections;
using Hhs.Actors.Discovery;
using Hhs.Actors.Journal;
using Hhs.Actors.Mesh;
using Hhs.Actors.Objects;
using Hhs.Actors.Parts;
using Hhs.Actors.Settings;
using Hhs.Actors.Tracker;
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
using Hhs.Protocols.Relay;

namespace Hhs.Actors.Node;

#pragma warning disable CS1591   // No XML docs are needed here: editors hide these old members, and their replacements are documented.

// Members of earlier releases. They are not [Obsolete], because that would break builds that treat warnings as errors.
public sealed partial class HhsNode
{
    // The methods below are kept for compatibility. New code calls TextAsync(name), its counterparts for other types, or Objects.CreateAsync.
    [EditorBrowsable(Never)] public Task<SetHandle> CreateSetAsync([Optional] AuthorityRules? authority, CancellationToken cancel) =>
        CreateSetAsync(new SetOptions { Seed = NewSeed(), Authority = authority }, forOriginals: false, cancel);
    [EditorBrowsable(Never)] public Task<SetHandle> CreateSetAsync(SetOptions options, CancellationToken cancel = default) =>
        CreateSetAsync(options, forOriginals: true, cancel);
    [EditorBrowsable(Never)] public async Task<SetHandle> CreateSetAsync(SetOptions options, bool forOriginals, CancellationToken cancel = default) =>
        new(await CreateAsync(SetPayloads.Create(ArgumentChecks.NotNull(options), forOriginals), cancel).ConfigureAwait(false));
    [EditorBrowsable(Never)] public async Task<SetHandle> CreateSetAsync(SetOptions options, string original, CancellationToken cancel = default) =>
        new(await CreateAsync(SetPayloads.Create(ArgumentChecks.NotNull(options), forOriginals: true), original, cancel).ConfigureAwait(false));
    [EditorBrowsable(Never)] public Task<CounterHandle> CreateCounterAsync(
        [Optional] long initial, [Optional] AuthorityRules? authority, CancellationToken cancel) => CreateCounterAsync(NewSeed(), initial, authority, cancel);
    [EditorBrowsable(Never)]
    public async Task<CounterHandle> CreateCounterAsync(string seed, [Optional] long initial, [Optional] AuthorityRules? authority, CancellationToken cancel) =>
        new(await CreateAsync(CounterPayloads.Create(seed, initial), authority, cancel).ConfigureAwait(false));
    [EditorBrowsable(Never)] public Task<RegisterHandle> CreateRegisterAsync([Optional] AuthorityRules? authority, CancellationToken cancel) =>
        CreateRegisterAsync(NewSeed(), null, authority, cancel);
    [EditorBrowsable(Never)] public async Task<RegisterHandle> CreateRegisterAsync(
        string seed, [Optional] Literal? initial, [Optional] AuthorityRules? authority, CancellationToken cancel) =>
        new(await CreateAsync(RegisterPayloads.Create(seed, initial), authority, cancel).ConfigureAwait(false));
    [EditorBrowsable(Never)] public Task<RecordHandle> CreateRecordAsync(
        [Optional] Literal.Map? initial, [Optional] IReadOnlyDictionary<string, FieldRule>? schema, [Optional] bool isOpen,
        [Optional] AuthorityRules? authority, CancellationToken cancel) =>
        CreateRecordAsync(NewSeed(), initial, schema, isOpen, authority, cancel);
    [EditorBrowsable(Never)] public async Task<RecordHandle> CreateRecordAsync(
        string seed, [Optional] Literal.Map? initial, [Optional] IReadOnlyDictionary<string, FieldRule>? schema, [Optional] bool isOpen,
        [Optional] AuthorityRules? authority, CancellationToken cancel) =>
        new(await CreateAsync(RecordPayloads.Create(seed, initial, schema, isOpen), authority, cancel).ConfigureAwait(false));
    [EditorBrowsable(Never)] public Task<SequenceHandle> CreateSequenceAsync([Optional] AuthorityRules? authority, CancellationToken cancel) =>
        CreateSequenceAsync(NewSeed(), authority, cancel);
    [EditorBrowsable(Never)]
    public async Task<SequenceHandle> CreateSequenceAsync(string seed, [Optional] AuthorityRules? authority, CancellationToken cancel) =>
        new(await CreateAsync(SequencePayloads.Create(seed), authority, cancel).ConfigureAwait(false));
    [EditorBrowsable(Never)] public Task<TextHandle> CreateTextAsync([Optional] AuthorityRules? authority, CancellationToken cancel) =>
        CreateTextAsync(NewSeed(), authority, cancel);
    [EditorBrowsable(Never)] public async Task<TextHandle> CreateTextAsync(string seed, [Optional] AuthorityRules? authority, CancellationToken cancel) =>
        new(await CreateAsync(TextPayloads.Create(seed), authority, cancel).ConfigureAwait(false));
    [EditorBrowsable(Never)] public Task<LogHandle> CreateLogAsync([Optional] AuthorityRules? authority, CancellationToken cancel) =>
        CreateLogAsync(NewSeed(), authority, cancel);
    [EditorBrowsable(Never)] public async Task<LogHandle> CreateLogAsync(string seed, [Optional] AuthorityRules? authority, CancellationToken cancel) =>
        new(await CreateAsync(LogPayloads.Create(seed), authority, cancel).ConfigureAwait(false));
    [EditorBrowsable(Never)]
    public Task<GrowSetHandle> CreateGrowSetAsync([Optional] IReadOnlyList<Literal>? initial, [Optional] AuthorityRules? authority, CancellationToken cancel) =>
        CreateGrowSetAsync(NewSeed(), initial, authority, cancel);
    [EditorBrowsable(Never)] public async Task<GrowSetHandle> CreateGrowSetAsync(
        string seed, [Optional] IReadOnlyList<Literal>? initial, [Optional] AuthorityRules? authority, CancellationToken cancel) =>
        new(await CreateAsync(GrowSetPayloads.Create(seed, [.. initial ?? []]), authority, cancel).ConfigureAwait(false));
    [EditorBrowsable(Never)] public Task<CapabilitiesHandle> CreateCapabilitiesAsync(
        IReadOnlyDictionary<string, string[]> capabilities, [Optional] bool forOriginals, CancellationToken cancel) =>
        CreateCapabilitiesAsync(NewSeed(), capabilities, forOriginals, cancel);
    [EditorBrowsable(Never)] public async Task<CapabilitiesHandle> CreateCapabilitiesAsync(
        string seed, IReadOnlyDictionary<string, string[]> capabilities, [Optional] bool forOriginals, CancellationToken cancel) =>
        new(await CreateAsync(CapabilityPayloads.Create(forOriginals ? CapabilityType.Original : CapabilityType.Ours,
            seed, [PublicKey], ArgumentChecks.NotNull(capabilities)), cancel).ConfigureAwait(false));
    [EditorBrowsable(Never)] public async Task<CapabilitiesHandle> CreateCapabilitiesAsync(
        string seed, IReadOnlyDictionary<string, string[]> capabilities, string original, CancellationToken cancel = default) =>
        new(await CreateAsync(CapabilityPayloads.Create(CapabilityType.Original,
            seed, [PublicKey], ArgumentChecks.NotNull(capabilities)), original, cancel).ConfigureAwait(false));
    [EditorBrowsable(Never)] public Task<SpaceHandle> CreateSpaceAsync(CancellationToken cancel = default) =>
        MakeSpaceAsync(new() { Seed = NewSeed(), Creators = [PublicKey] }, storesSeed: false, cancel);
    [EditorBrowsable(Never)] public Task<SpaceHandle> CreateSpaceAsync(string seed, CancellationToken cancel = default) =>
        CreateSpaceAsync(new SpaceOptions { Seed = seed, Creators = [PublicKey] }, cancel);
    [EditorBrowsable(Never)] public Task<SpaceHandle> CreateSpaceAsync(SpaceOptions options, CancellationToken cancel = default) =>
        MakeSpaceAsync(ArgumentChecks.NotNull(options), storesSeed: true, cancel);
    [EditorBrowsable(Never)] public Task<ObjectHandle> CreatePrivateAsync(Literal.Map createPayload, CancellationToken cancel = default) =>
        Objects.CreateAsync(createPayload, isPrivate: true, null, cancel);
    [EditorBrowsable(Never)] public async Task<SetHandle> CreatePrivateSetAsync(CancellationToken cancel = default) =>
        new(await CreatePrivateAsync(SetPayloads.Create(new SetOptions { Seed = NewSeed() }, forOriginals: false), cancel).ConfigureAwait(false));
    [EditorBrowsable(Never)] public async Task<CounterHandle> CreatePrivateCounterAsync(long initial = 0, CancellationToken cancel = default) =>
        new(await CreatePrivateAsync(CounterPayloads.Create(NewSeed(), initial), cancel).ConfigureAwait(false));
    [EditorBrowsable(Never)] public async Task<RegisterHandle> CreatePrivateRegisterAsync(Literal? initial = null, CancellationToken cancel = default) =>
        new(await CreatePrivateAsync(RegisterPayloads.Create(NewSeed(), initial), cancel).ConfigureAwait(false));
    [EditorBrowsable(Never)] public async Task<RecordHandle> CreatePrivateRecordAsync(
        Literal.Map? initial = null, IReadOnlyDictionary<string, FieldRule>? schema = null, bool isOpen = false, CancellationToken cancel = default) =>
        new(await CreatePrivateAsync(RecordPayloads.Create(NewSeed(), initial, schema, isOpen), cancel).ConfigureAwait(false));
    [EditorBrowsable(Never)] public async Task<SequenceHandle> CreatePrivateSequenceAsync(CancellationToken cancel = default) =>
        new(await CreatePrivateAsync(SequencePayloads.Create(NewSeed()), cancel).ConfigureAwait(false));
    [EditorBrowsable(Never)] public async Task<TextHandle> CreatePrivateTextAsync(CancellationToken cancel = default) =>
        new(await CreatePrivateAsync(TextPayloads.Create(NewSeed()), cancel).ConfigureAwait(false));
    [EditorBrowsable(Never)] public async Task<LogHandle> CreatePrivateLogAsync(CancellationToken cancel = default) =>
        new(await CreatePrivateAsync(LogPayloads.Create(NewSeed()), cancel).ConfigureAwait(false));
    [EditorBrowsable(Never)]
    public async Task<GrowSetHandle> CreatePrivateGrowSetAsync(IReadOnlyList<Literal>? initial = null, CancellationToken cancel = default) =>
        new(await CreatePrivateAsync(GrowSetPayloads.Create(NewSeed(), [.. initial ?? []]), cancel).ConfigureAwait(false));

    // The methods below are kept for compatibility.
    // New code calls OpenAsync<THandle> or FollowAsync<THandle>, or passes isPrivate to methods such as MapAsync.
    [EditorBrowsable(Never)] public Task<SetHandle> OpenSetAsync(ContentHash id) => OpenAsync<SetHandle>(id);
    [EditorBrowsable(Never)] public Task<SetHandle> OpenSetAsync(ContentHash id, CancellationToken cancel) => OpenAsync<SetHandle>(id, cancel);
    [EditorBrowsable(Never)] public Task<SetHandle> FollowSetAsync(ContentHash id, CancellationToken cancel = default) => FollowAsync<SetHandle>(id, cancel);
    [EditorBrowsable(Never)] public Task<CounterHandle> OpenCounterAsync(ContentHash id) => OpenAsync<CounterHandle>(id);
    [EditorBrowsable(Never)] public Task<CounterHandle> OpenCounterAsync(ContentHash id, CancellationToken cancel) => OpenAsync<CounterHandle>(id, cancel);
    [EditorBrowsable(Never)] public Task<CounterHandle> FollowCounterAsync(ContentHash id, CancellationToken cancel = default) =>
        FollowAsync<CounterHandle>(id, cancel);
    [EditorBrowsable(Never)] public Task<RegisterHandle> OpenRegisterAsync(ContentHash id) => OpenAsync<RegisterHandle>(id);
    [EditorBrowsable(Never)] public Task<RegisterHandle> OpenRegisterAsync(ContentHash id, CancellationToken cancel) => OpenAsync<RegisterHandle>(id, cancel);
    [EditorBrowsable(Never)] public Task<RegisterHandle> FollowRegisterAsync(ContentHash id, CancellationToken cancel = default) =>
        FollowAsync<RegisterHandle>(id, cancel);
    [EditorBrowsable(Never)] public Task<RecordHandle> OpenRecordAsync(ContentHash id) => OpenAsync<RecordHandle>(id);
    [EditorBrowsable(Never)] public Task<RecordHandle> OpenRecordAsync(ContentHash id, CancellationToken cancel) => OpenAsync<RecordHandle>(id, cancel);
    [EditorBrowsable(Never)] public Task<RecordHandle> FollowRecordAsync(ContentHash id, CancellationToken cancel = default) =>
        FollowAsync<RecordHandle>(id, cancel);
    [EditorBrowsable(Never)] public Task<SequenceHandle> OpenSequenceAsync(ContentHash id) => OpenAsync<SequenceHandle>(id);
    [EditorBrowsable(Never)] public Task<SequenceHandle> OpenSequenceAsync(ContentHash id, CancellationToken cancel) => OpenAsync<SequenceHandle>(id, cancel);
    [EditorBrowsable(Never)] public Task<SequenceHandle> FollowSequenceAsync(ContentHash id, CancellationToken cancel = default) =>
        FollowAsync<SequenceHandle>(id, cancel);
    [EditorBrowsable(Never)] public Task<TextHandle> OpenTextAsync(ContentHash id) => OpenAsync<TextHandle>(id);
    [EditorBrowsable(Never)] public Task<TextHandle> OpenTextAsync(ContentHash id, CancellationToken cancel) => OpenAsync<TextHandle>(id, cancel);
    [EditorBrowsable(Never)] public Task<TextHandle> FollowTextAsync(ContentHash id, CancellationToken cancel = default) => FollowAsync<TextHandle>(id, cancel);
    [EditorBrowsable(Never)] public Task<LogHandle> OpenLogAsync(ContentHash id) => OpenAsync<LogHandle>(id);
    [EditorBrowsable(Never)] public Task<LogHandle> OpenLogAsync(ContentHash id, CancellationToken cancel) => OpenAsync<LogHandle>(id, cancel);
    [EditorBrowsable(Never)] public Task<LogHandle> FollowLogAsync(ContentHash id, CancellationToken cancel = default) => FollowAsync<LogHandle>(id, cancel);
    [EditorBrowsable(Never)] public Task<GrowSetHandle> OpenGrowSetAsync(ContentHash id) => OpenAsync<GrowSetHandle>(id);
    [EditorBrowsable(Never)] public Task<GrowSetHandle> OpenGrowSetAsync(ContentHash id, CancellationToken cancel) => OpenAsync<GrowSetHandle>(id, cancel);
    [EditorBrowsable(Never)] public Task<GrowSetHandle> FollowGrowSetAsync(ContentHash id, CancellationToken cancel = default) =>
        FollowAsync<GrowSetHandle>(id, cancel);
    [EditorBrowsable(Never)] public Task<CapabilitiesHandle> OpenCapabilitiesAsync(ContentHash id) => OpenAsync<CapabilitiesHandle>(id);
    [EditorBrowsable(Never)] public Task<CapabilitiesHandle> OpenCapabilitiesAsync(ContentHash id, CancellationToken cancel) =>
        OpenAsync<CapabilitiesHandle>(id, cancel);
    [EditorBrowsable(Never)] public Task<CapabilitiesHandle> FollowCapabilitiesAsync(ContentHash id, CancellationToken cancel = default) =>
        FollowAsync<CapabilitiesHandle>(id, cancel);
    [EditorBrowsable(Never)] public Task<SpaceHandle> OpenSpaceAsync(ContentHash id) => OpenAsync<SpaceHandle>(id);
    [EditorBrowsable(Never)] public Task<SpaceHandle> OpenSpaceAsync(ContentHash id, CancellationToken cancel) => OpenAsync<SpaceHandle>(id, cancel);
    [EditorBrowsable(Never)] public Task<SpaceHandle> FollowSpaceAsync(ContentHash id, CancellationToken cancel = default) =>
        FollowAsync<SpaceHandle>(id, cancel);
    [EditorBrowsable(Never)] public Task<IReplicatedMap<T>> PrivateMapAsync<T>(
        string name, JsonTypeInfo<T>? type = null, CancellationToken cancel = default) where T : notnull => MapAsync(name, isPrivate: true, type, cancel);
    [EditorBrowsable(Never)] public Task<IReplicatedList<T>> PrivateListAsync<T>(
        string name, JsonTypeInfo<T>? type = null, CancellationToken cancel = default) where T : notnull => ListAsync(name, isPrivate: true, type, cancel);
    [EditorBrowsable(Never)] public Task<IReplicatedLog<T>> PrivateLogAsync<T>(
        string name, JsonTypeInfo<T>? type = null, CancellationToken cancel = default) where T : notnull => LogAsync(name, isPrivate: true, type, cancel);

    // The members below are kept for compatibility. New code uses their counterparts on HhsNode.Objects.
    [EditorBrowsable(Never)] public async Task<IReadOnlyList<(ContentHash Id, long Entries)>> ObjectsAsync(CancellationToken cancel = default) =>
        await Objects.ListAsync(cancel).ConfigureAwait(false);
    [EditorBrowsable(Never)] public Task<ObjectHandle> CreateAsync(Literal.Map createPayload, CancellationToken cancel = default) =>
        Objects.CreateAsync(createPayload, isPrivate: false, null, cancel);
    [EditorBrowsable(Never)] public Task<ObjectHandle> CreateAsync(Literal.Map createPayload, string original, CancellationToken cancel) =>
        Objects.CreateAsync(createPayload, isPrivate: false, ArgumentChecks.NotNull(original), cancel);
    [EditorBrowsable(Never)] public void Unfollow(ContentHash id) => Objects.Unfollow(id);
    [EditorBrowsable(Never)] public Task NameAsync(ContentHash id, string name, CancellationToken cancel = default) => Objects.NameAsync(id, name, cancel);
    [EditorBrowsable(Never)] public Task<ContentHash?> IdOfAsync(string name, CancellationToken cancel = default) => Objects.IdOfAsync(name, cancel);
    [EditorBrowsable(Never)] public Task DropAsync(ContentHash id, CancellationToken cancel = default) => Objects.DropAsync(id, cancel);
    [EditorBrowsable(Never)] public Task DropIfSyncedAsync(ContentHash id, CancellationToken cancel = default) => Objects.DropIfSyncedAsync(id, cancel);

    // The members below are kept for compatibility. New code uses their counterparts on HhsNode.Parts.
    [EditorBrowsable(Never)] public Task<ObjectHandle> TakePartAsync(
        ContentHash id, string part, IReadOnlyList<KeyId> trusted, CancellationToken cancel = default) => Parts.TakeAsync(id, part, trusted, cancel);
    [EditorBrowsable(Never)] public Task<ObjectHandle> TakePartAsync(
        ContentHash id, IReadOnlyList<PartSelection> parts, IReadOnlyList<KeyId> trusted, CancellationToken cancel = default) =>
        Parts.TakeAsync(id, parts, trusted, cancel);
    [EditorBrowsable(Never)] public Task<ObjectHandle> OpenByStateAsync(ContentHash id, IReadOnlyList<KeyId> trusted, CancellationToken cancel = default) =>
        Parts.OpenByStateAsync(id, trusted, cancel);
    [EditorBrowsable(Never)] public IReadOnlyList<Literal> ChangesSetAside(ContentHash id) => Parts.ChangesSetAside(id);
    [EditorBrowsable(Never)] public Task DropPartAsync(ContentHash id, CancellationToken cancel = default) => Parts.DropAsync(id, cancel);
    [EditorBrowsable(Never)] public Task<IReadOnlyList<PartSummary>> PartsAsync(CancellationToken cancel = default) => Parts.ListAsync(cancel);

    // The members below are kept for compatibility. New code uses their counterparts on HhsNode.Peers.
    [EditorBrowsable(Never)] public IReadOnlyList<Uri> Listening => Peers.Listening;
    [EditorBrowsable(Never)] public IReadOnlyList<PeerAddress> Doors => Peers.Doors;
    [EditorBrowsable(Never)] public void AddPeer(PeerAddress address) => Peers.Add(address);
    [EditorBrowsable(Never)] public void AddTracker(TrackerAddress address) => Peers.AddTracker(address);
    [EditorBrowsable(Never)] public void Block(KeyId key) => Peers.Block(key);
    [EditorBrowsable(Never)] public void Unblock(KeyId key) => Peers.Unblock(key);
    [EditorBrowsable(Never)] public void AddDiscovery(IActorRef source, int priority) => Peers.AddDiscovery(source, priority);
    [EditorBrowsable(Never)] public void SetMode(ContentHash id, TopicMode mode) => Peers.SetMode(id, mode);
    [EditorBrowsable(Never)] public Task OfferToAsync(ContentHash id, Audience audience, CancellationToken cancel = default) =>
        Peers.OfferToAsync(id, audience, cancel);
    [EditorBrowsable(Never)] public Task<Audience> AudienceAsync(ContentHash id, CancellationToken cancel = default) => Peers.AudienceAsync(id, cancel);
    [EditorBrowsable(Never)] public Task<IReadOnlyList<MeshProtocol.PeerInfo>> PeersAsync(CancellationToken cancel = default) => Peers.ListAsync(cancel);
    [EditorBrowsable(Never)] public Task<IReadOnlyList<KeyId>> BlockedAsync(CancellationToken cancel = default) => Peers.BlockedAsync(cancel);
    [EditorBrowsable(Never)] public Task<IReadOnlyList<HostedObject>> HostedAsync(CancellationToken cancel = default) => Peers.HostedAsync(cancel);

    // The members below are kept for compatibility. New code uses their counterparts on HhsNode.Devices.
    [EditorBrowsable(Never)] public Task<string> CardAsync(CancellationToken cancel = default) => Devices.CardAsync(cancel);
    [EditorBrowsable(Never)] public Task<string?> WordsAsync(CancellationToken cancel = default) => Devices.WordsAsync(cancel);
    [EditorBrowsable(Never)] public Task ForgetWordsAsync(CancellationToken cancel = default) => Devices.ForgetWordsAsync(cancel);
    [EditorBrowsable(Never)] public Task<IReadOnlyList<ContentHash>> AddDeviceAsync(string words, CancellationToken cancel = default) =>
        Devices.AddAsync(words, cancel);
    [EditorBrowsable(Never)] public Task<IReadOnlyList<ContentHash>> RemoveDeviceAsync(string words, KeyId device, CancellationToken cancel = default) =>
        Devices.RemoveAsync(words, device, cancel);
    [EditorBrowsable(Never)] public Task<IReadOnlyList<OwnDevice>> DevicesAsync(CancellationToken cancel = default) => Devices.ListAsync(cancel);
    [EditorBrowsable(Never)] public Task NameDeviceAsync(KeyId device, string name, CancellationToken cancel = default) =>
        Devices.NameAsync(device, name, cancel);
    [EditorBrowsable(Never)] public Task<string> NewWordsAsync(CancellationToken cancel = default) => Devices.NewWordsAsync(cancel);
    [EditorBrowsable(Never)] public Task<IReadOnlyList<NewWordsOutcome>> UseNewWordsAsync(
        string words, bool move = false, IReadOnlyCollection<KeyId>? members = null, CancellationToken cancel = default) =>
        Devices.UseNewWordsAsync(words, move, members, cancel);

    // The members below are kept for compatibility. New code uses their counterparts on HhsNode.Members.
    [EditorBrowsable(Never)] public Task NamePersonAsync(KeyId person, string name, CancellationToken cancel = default) =>
        Members.NameAsync(person, name, cancel);
    [EditorBrowsable(Never)] public Task<MemberUndo> PreviewRestoreTextsAsync(ContentHash id, ContentHash removal, CancellationToken cancel = default) =>
        Members.PreviewRestoreTextsAsync(id, removal, cancel);
    [EditorBrowsable(Never)] public Task<MemberUndo> RestoreTextsAsync(ContentHash id, ContentHash removal, CancellationToken cancel = default) =>
        Members.RestoreTextsAsync(id, removal, cancel);
    [EditorBrowsable(Never)] public Task<MemberUndo> PreviewUndoAsync(ContentHash id, KeyId who, CancellationToken cancel = default) =>
        Members.PreviewUndoAsync(id, who, cancel);
    [EditorBrowsable(Never)] public Task<MemberUndo> UndoAsync(ContentHash id, KeyId who, CancellationToken cancel = default) =>
        Members.UndoAsync(id, who, cancel);

    // Overloads without a cancellation token, for programs that were compiled before the token was added.
    [EditorBrowsable(Never), OverloadResolutionPriority(-1)] public Task<SetHandle> CreateSetAsync(AuthorityRules? authority = null) =>
        CreateSetAsync(authority, CancellationToken.None);
    [EditorBrowsable(Never), OverloadResolutionPriority(-1)] public Task<SetHandle> CreateSetAsync(SetOptions options) =>
        CreateSetAsync(options, CancellationToken.None);
    [EditorBrowsable(Never), OverloadResolutionPriority(-1)] public Task<SetHandle> CreateSetAsync(SetOptions options, bool forOriginals) =>
        CreateSetAsync(options, forOriginals, CancellationToken.None);
    [EditorBrowsable(Never), OverloadResolutionPriority(-1)] public Task<SetHandle> FollowSetAsync(ContentHash id) =>
        FollowSetAsync(id, CancellationToken.None);
    [EditorBrowsable(Never), OverloadResolutionPriority(-1)] public Task<CounterHandle> CreateCounterAsync(
        long initial = 0, AuthorityRules? authority = null) => CreateCounterAsync(initial, authority, CancellationToken.None);
    [EditorBrowsable(Never), OverloadResolutionPriority(-1)] public Task<CounterHandle> CreateCounterAsync(
        string seed, long initial = 0, AuthorityRules? authority = null) => CreateCounterAsync(seed, initial, authority, CancellationToken.None);
    [EditorBrowsable(Never), OverloadResolutionPriority(-1)] public Task<CounterHandle> FollowCounterAsync(ContentHash id) =>
        FollowCounterAsync(id, CancellationToken.None);
    [EditorBrowsable(Never), OverloadResolutionPriority(-1)] public Task<RegisterHandle> CreateRegisterAsync(AuthorityRules? authority = null) =>
        CreateRegisterAsync(authority, CancellationToken.None);
    [EditorBrowsable(Never), OverloadResolutionPriority(-1)] public Task<RegisterHandle> CreateRegisterAsync(
        string seed, Literal? initial = null, AuthorityRules? authority = null) => CreateRegisterAsync(seed, initial, authority, CancellationToken.None);
    [EditorBrowsable(Never), OverloadResolutionPriority(-1)] public Task<RegisterHandle> FollowRegisterAsync(ContentHash id) =>
        FollowRegisterAsync(id, CancellationToken.None);
    [EditorBrowsable(Never), OverloadResolutionPriority(-1)] public Task<RecordHandle> CreateRecordAsync(
        Literal.Map? initial = null, IReadOnlyDictionary<string, FieldRule>? schema = null, bool isOpen = false, AuthorityRules? authority = null) =>
        CreateRecordAsync(initial, schema, isOpen, authority, CancellationToken.None);
    [EditorBrowsable(Never), OverloadResolutionPriority(-1)] public Task<RecordHandle> CreateRecordAsync(
        string seed, Literal.Map? initial = null, IReadOnlyDictionary<string, FieldRule>? schema = null, bool isOpen = false,
        AuthorityRules? authority = null) =>
        CreateRecordAsync(seed, initial, schema, isOpen, authority, CancellationToken.None);
    [EditorBrowsable(Never), OverloadResolutionPriority(-1)] public Task<RecordHandle> FollowRecordAsync(ContentHash id) =>
        FollowRecordAsync(id, CancellationToken.None);
    [EditorBrowsable(Never), OverloadResolutionPriority(-1)] public Task<SequenceHandle> CreateSequenceAsync(AuthorityRules? authority = null) =>
        CreateSequenceAsync(authority, CancellationToken.None);
    [EditorBrowsable(Never), OverloadResolutionPriority(-1)] public Task<SequenceHandle> CreateSequenceAsync(string seed, AuthorityRules? authority = null) =>
        CreateSequenceAsync(seed, authority, CancellationToken.None);
    [EditorBrowsable(Never), OverloadResolutionPriority(-1)] public Task<SequenceHandle> FollowSequenceAsync(ContentHash id) =>
        FollowSequenceAsync(id, CancellationToken.None);
    [EditorBrowsable(Never), OverloadResolutionPriority(-1)] public Task<TextHandle> CreateTextAsync(AuthorityRules? authority = null) =>
        CreateTextAsync(authority, CancellationToken.None);
    [EditorBrowsable(Never), OverloadResolutionPriority(-1)] public Task<TextHandle> CreateTextAsync(string seed, AuthorityRules? authority = null) =>
        CreateTextAsync(seed, authority, CancellationToken.None);
    [EditorBrowsable(Never), OverloadResolutionPriority(-1)] public Task<TextHandle> FollowTextAsync(ContentHash id) =>
        FollowTextAsync(id, CancellationToken.None);
    [EditorBrowsable(Never), OverloadResolutionPriority(-1)] public Task<LogHandle> CreateLogAsync(AuthorityRules? authority = null) =>
        CreateLogAsync(authority, CancellationToken.None);
    [EditorBrowsable(Never), OverloadResolutionPriority(-1)] public Task<LogHandle> CreateLogAsync(string seed, AuthorityRules? authority = null) =>
        CreateLogAsync(seed, authority, CancellationToken.None);
    [EditorBrowsable(Never), OverloadResolutionPriority(-1)] public Task<LogHandle> FollowLogAsync(ContentHash id) =>
        FollowLogAsync(id, CancellationToken.None);
    [EditorBrowsable(Never), OverloadResolutionPriority(-1)] public Task<GrowSetHandle> CreateGrowSetAsync(
        IReadOnlyList<Literal>? initial = null, AuthorityRules? authority = null) => CreateGrowSetAsync(initial, authority, CancellationToken.None);
    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<GrowSetHandle> CreateGrowSetAsync(string seed, IReadOnlyList<Literal>? initial = null, AuthorityRules? authority = null) =>
        CreateGrowSetAsync(seed, initial, authority, CancellationToken.None);
    [EditorBrowsable(Never), OverloadResolutionPriority(-1)] public Task<GrowSetHandle> FollowGrowSetAsync(ContentHash id) =>
        FollowGrowSetAsync(id, CancellationToken.None);
    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<CapabilitiesHandle> CreateCapabilitiesAsync(IReadOnlyDictionary<string, string[]> capabilities, bool forOriginals = false) =>
        CreateCapabilitiesAsync(capabilities, forOriginals, CancellationToken.None);
    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<CapabilitiesHandle> CreateCapabilitiesAsync(string seed, IReadOnlyDictionary<string, string[]> capabilities, bool forOriginals = false) =>
        CreateCapabilitiesAsync(seed, capabilities, forOriginals, CancellationToken.None);
    [EditorBrowsable(Never), OverloadResolutionPriority(-1)] public Task<CapabilitiesHandle> FollowCapabilitiesAsync(ContentHash id) =>
        FollowCapabilitiesAsync(id, CancellationToken.None);
    [EditorBrowsable(Never), OverloadResolutionPriority(-1)] public Task<SpaceHandle> CreateSpaceAsync() => CreateSpaceAsync(CancellationToken.None);
    [EditorBrowsable(Never), OverloadResolutionPriority(-1)] public Task<SpaceHandle> CreateSpaceAsync(string seed) =>
        CreateSpaceAsync(seed, CancellationToken.None);
    [EditorBrowsable(Never), OverloadResolutionPriority(-1)] public Task<SpaceHandle> CreateSpaceAsync(SpaceOptions options) =>
        CreateSpaceAsync(options, CancellationToken.None);
    [EditorBrowsable(Never), OverloadResolutionPriority(-1)] public Task<SpaceHandle> FollowSpaceAsync(ContentHash id) =>
        FollowSpaceAsync(id, CancellationToken.None);
    [EditorBrowsable(Never), OverloadResolutionPriority(-1)] public static Task<HhsNode> StartAsync(HhsSettings settings, Config? config = null) =>
        StartAsync(settings, config, CancellationToken.None);
    [EditorBrowsable(Never), OverloadResolutionPriority(-1)] public Task OfferToAsync(ContentHash id, Audience audience) =>
        OfferToAsync(id, audience, CancellationToken.None);
    [EditorBrowsable(Never), OverloadResolutionPriority(-1)] public Task<Audience> AudienceAsync(ContentHash id) => AudienceAsync(id, CancellationToken.None);
    [EditorBrowsable(Never), OverloadResolutionPriority(-1)] public Task<IReadOnlyList<MeshProtocol.PeerInfo>> PeersAsync() =>
        PeersAsync(CancellationToken.None);
    [EditorBrowsable(Never), OverloadResolutionPriority(-1)] public Task<IReadOnlyList<KeyId>> BlockedAsync() => BlockedAsync(CancellationToken.None);
    [EditorBrowsable(Never), OverloadResolutionPriority(-1)] public Task<IReadOnlyList<HostedObject>> HostedAsync() => HostedAsync(CancellationToken.None);
    [EditorBrowsable(Never), OverloadResolutionPriority(-1)] public Task<IReadOnlyList<(ContentHash Id, long Entries)>> ObjectsAsync() =>
        ObjectsAsync(CancellationToken.None);
    [EditorBrowsable(Never), OverloadResolutionPriority(-1)] public Task<ObjectHandle> CreateAsync(Literal.Map createPayload) =>
        CreateAsync(createPayload, CancellationToken.None);
    [EditorBrowsable(Never), OverloadResolutionPriority(-1)] public Task<ObjectHandle> FollowAsync(ContentHash id) => FollowAsync(id, CancellationToken.None);

    private async Task<SpaceHandle> MakeSpaceAsync(SpaceOptions options, bool storesSeed, CancellationToken cancel)
    {
        var created = await CreateAsync(SpacePayloads.Create(options), cancel).ConfigureAwait(false);
        if (storesSeed) StoreSeed(options.Seed, created.Id);
        return await TypedHandles.OfAsync<SpaceHandle>(created, CancellationToken.None).ConfigureAwait(false);
    }

    // Saves the seed (the string from which a space was created) as a local name, so that the space can be looked up by it.
    // Only seeds that local code passes are saved. The seed of a space that arrives by sync is chosen by a peer, and cannot be trusted.
    private void StoreSeed(string seed, ContentHash space)
    {
        if (LocalNames.WhyInvalid(seed) is not null) return;
        try
        {
            var seeds = LocalNames.OfSeeds(Journal);
            if (!seeds.TryFind(seed, out var first) || !Journal.Contains(first, first)) seeds.Assign(seed, space);
        }
        catch (JournalException)   // Ignored: failing to save the seed, as on a full disk, must not keep an existing space from opening.
        {
        }
    }

    private Task<ObjectHandle> CreateAsync(Literal.Map create, AuthorityRules? authority, CancellationToken cancel) =>
        CreateAsync(authority is null ? create : authority.WriteTo(create), cancel);
}
