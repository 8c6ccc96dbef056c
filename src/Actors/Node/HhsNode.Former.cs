using System.ComponentModel;
using System.Runtime.CompilerServices;
using Akka.Configuration;
using Hhs.Actors.Audiences;
using Hhs.Actors.Mesh;
using Hhs.Actors.Settings;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Record;
using Hhs.Model.Types.Set;
using Hhs.Model.Types.Space;
using Hhs.Protocols.Relay;
using static System.ComponentModel.EditorBrowsableState;

namespace Hhs.Actors.Node;

#pragma warning disable CS1591   // each is the method of its name without a token, for programs that were built before there was one

public sealed partial class HhsNode
{
    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<SetHandle> CreateSetAsync(AuthorityRules? authority = null) => CreateSetAsync(authority, CancellationToken.None);

    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<SetHandle> CreateSetAsync(SetOptions options) => CreateSetAsync(options, CancellationToken.None);

    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<SetHandle> CreateSetAsync(SetOptions options, bool forOriginals) => CreateSetAsync(options, forOriginals, CancellationToken.None);

    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<SetHandle> FollowSetAsync(ContentHash id) => FollowSetAsync(id, CancellationToken.None);

    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<CounterHandle> CreateCounterAsync(long initial = 0, AuthorityRules? authority = null) =>
        CreateCounterAsync(initial, authority, CancellationToken.None);

    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<CounterHandle> CreateCounterAsync(string seed, long initial = 0, AuthorityRules? authority = null) =>
        CreateCounterAsync(seed, initial, authority, CancellationToken.None);

    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<CounterHandle> FollowCounterAsync(ContentHash id) => FollowCounterAsync(id, CancellationToken.None);

    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<RegisterHandle> CreateRegisterAsync(AuthorityRules? authority = null) => CreateRegisterAsync(authority, CancellationToken.None);

    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<RegisterHandle> CreateRegisterAsync(string seed, Literal? initial = null, AuthorityRules? authority = null) =>
        CreateRegisterAsync(seed, initial, authority, CancellationToken.None);

    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<RegisterHandle> FollowRegisterAsync(ContentHash id) => FollowRegisterAsync(id, CancellationToken.None);

    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<RecordHandle> CreateRecordAsync(
        Literal.Map? initial = null,
        IReadOnlyDictionary<string, FieldRule>? schema = null,
        bool isOpen = false,
        AuthorityRules? authority = null) =>
        CreateRecordAsync(initial, schema, isOpen, authority, CancellationToken.None);

    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<RecordHandle> CreateRecordAsync(
        string seed,
        Literal.Map? initial = null,
        IReadOnlyDictionary<string, FieldRule>? schema = null,
        bool isOpen = false,
        AuthorityRules? authority = null) =>
        CreateRecordAsync(seed, initial, schema, isOpen, authority, CancellationToken.None);

    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<RecordHandle> FollowRecordAsync(ContentHash id) => FollowRecordAsync(id, CancellationToken.None);

    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<SequenceHandle> CreateSequenceAsync(AuthorityRules? authority = null) => CreateSequenceAsync(authority, CancellationToken.None);

    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<SequenceHandle> CreateSequenceAsync(string seed, AuthorityRules? authority = null) =>
        CreateSequenceAsync(seed, authority, CancellationToken.None);

    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<SequenceHandle> FollowSequenceAsync(ContentHash id) => FollowSequenceAsync(id, CancellationToken.None);

    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<TextHandle> CreateTextAsync(AuthorityRules? authority = null) => CreateTextAsync(authority, CancellationToken.None);

    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<TextHandle> CreateTextAsync(string seed, AuthorityRules? authority = null) =>
        CreateTextAsync(seed, authority, CancellationToken.None);

    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<TextHandle> FollowTextAsync(ContentHash id) => FollowTextAsync(id, CancellationToken.None);

    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<LogHandle> CreateLogAsync(AuthorityRules? authority = null) => CreateLogAsync(authority, CancellationToken.None);

    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<LogHandle> CreateLogAsync(string seed, AuthorityRules? authority = null) => CreateLogAsync(seed, authority, CancellationToken.None);

    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<LogHandle> FollowLogAsync(ContentHash id) => FollowLogAsync(id, CancellationToken.None);

    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<GrowSetHandle> CreateGrowSetAsync(IReadOnlyList<Literal>? initial = null, AuthorityRules? authority = null) =>
        CreateGrowSetAsync(initial, authority, CancellationToken.None);

    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<GrowSetHandle> CreateGrowSetAsync(string seed, IReadOnlyList<Literal>? initial = null, AuthorityRules? authority = null) =>
        CreateGrowSetAsync(seed, initial, authority, CancellationToken.None);

    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<GrowSetHandle> FollowGrowSetAsync(ContentHash id) => FollowGrowSetAsync(id, CancellationToken.None);

    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<CapabilitiesHandle> CreateCapabilitiesAsync(IReadOnlyDictionary<string, string[]> capabilities, bool forOriginals = false) =>
        CreateCapabilitiesAsync(capabilities, forOriginals, CancellationToken.None);

    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<CapabilitiesHandle> CreateCapabilitiesAsync(string seed, IReadOnlyDictionary<string, string[]> capabilities, bool forOriginals = false) =>
        CreateCapabilitiesAsync(seed, capabilities, forOriginals, CancellationToken.None);

    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<CapabilitiesHandle> FollowCapabilitiesAsync(ContentHash id) => FollowCapabilitiesAsync(id, CancellationToken.None);

    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<SpaceHandle> CreateSpaceAsync() => CreateSpaceAsync(CancellationToken.None);

    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<SpaceHandle> CreateSpaceAsync(string seed) => CreateSpaceAsync(seed, CancellationToken.None);

    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<SpaceHandle> CreateSpaceAsync(SpaceOptions options) => CreateSpaceAsync(options, CancellationToken.None);

    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<SpaceHandle> FollowSpaceAsync(ContentHash id) => FollowSpaceAsync(id, CancellationToken.None);

    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public static Task<HhsNode> StartAsync(HhsSettings settings, Config? config = null) => StartAsync(settings, config, CancellationToken.None);

    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task OfferToAsync(ContentHash id, Audience audience) => OfferToAsync(id, audience, CancellationToken.None);

    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<Audience> AudienceAsync(ContentHash id) => AudienceAsync(id, CancellationToken.None);

    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<IReadOnlyList<MeshProtocol.PeerInfo>> PeersAsync() => PeersAsync(CancellationToken.None);

    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<IReadOnlyList<KeyId>> BlockedAsync() => BlockedAsync(CancellationToken.None);

    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<IReadOnlyList<HostedObject>> HostedAsync() => HostedAsync(CancellationToken.None);

    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<IReadOnlyList<(ContentHash Id, long Entries)>> ObjectsAsync() => ObjectsAsync(CancellationToken.None);

    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<ObjectHandle> CreateAsync(Literal.Map createPayload) => CreateAsync(createPayload, CancellationToken.None);

    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<ObjectHandle> FollowAsync(ContentHash id) => FollowAsync(id, CancellationToken.None);
}
