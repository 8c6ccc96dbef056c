using System.Diagnostics.CodeAnalysis;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Model.Types.Space;

namespace Hhs.Replicas;

/// <summary>Implements <see cref="IReplicatedSpace{T}"/>: a named space with the members that a class declares.</summary>
/// <param name="name">The local name of the space.</param>
/// <param name="objects">Resolves the name to an object.</param>
/// <param name="ownKey">Returns the node's public key once the node is running.</param>
/// <param name="shape">The declared members.</param>
[RequiresUnreferencedCode(SpaceShape.NeedsReflection), RequiresDynamicCode(SpaceShape.NeedsReflection)]
internal class ReplicatedSpace<T>(string name, INamedObjects objects, Func<CancellationToken, Task<PublicKey>> ownKey, SpaceShape<T> shape)
    : TypedSpace<T> where T : class
{
    private CollectionObject? _named;

    /// <summary>Changes the default options of a new space; null to keep them.</summary>
    public Func<SpaceOptions, SpaceOptions>? Options { get; init; }

    public override async Task OpenAsync(CancellationToken cancel)
    {
        try
        {
            await MembersAsync(cancel).ConfigureAwait(false);
        }
        catch (HhsException refused) when (IsNotSyncedYet(refused))
        {
            // This is no error: the space and its members will arrive later from a peer.
        }
    }

    public override async Task JoinAsync(string invitation, CancellationToken cancel = default)
    {
        if (ObjectInvitations.Read(invitation).TypeName == PrivateType.Id)
            throw new HhsException(new(RejectCode.InvalidOperation, $"the invitation is to a private object, but the space '{name}' cannot be private"));
        await (await GetNamedObjectAsync(cancel).ConfigureAwait(false))
            .JoinAsync(invitation, new NamedMemberMessages.CountWrites(), null, cancel).ConfigureAwait(false);
    }

    protected override async Task<CollectionObject> GetNamedObjectAsync(CancellationToken cancel)
    {
        if (_named is { } known) return known;
        var creator = await ownKey(cancel).ConfigureAwait(false);
        return _named = new(name, SpaceType.Id, seed => NewSpace.Create(seed, creator, Options), objects)
        {
            DescribeHiddenData = count => DescribeHiddenData(name, count),
        };
    }

    protected override Task<NamedMembers> MembersOfAsync(SpaceHandle space, CancellationToken cancel) => shape.AddMissingAsync(space, cancel);

    protected override T Make(NamedMembers members) => shape.Make(members);

    protected override async Task<string> OwnAuthorAsync(SpaceHandle space, CancellationToken cancel) =>
        (await ownKey(cancel).ConfigureAwait(false)).KeyId.ToString();
}
