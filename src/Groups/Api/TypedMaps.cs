using System.Collections.Concurrent;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Actors.Settings;
using Hhs.Actors.Spaces;
using Hhs.Model.Types.Groups;
using Hhs.Model.Types.Ruled;
using Hhs.Model.Types.Sealed;
using Hhs.Protocols.Invitation;

namespace Hhs.Actors.Collections;

/// <summary>Implements <see cref="IRuledSpace{T}"/>: a named space with rules, whose maps a class declares.</summary>
/// <remarks>Without a text of rules, it never creates a space. So a guest cannot found a second one by accident.</remarks>
internal class TypedRuledSpace<T> : TypedSpace<T>, IRuledSpace<T> where T : class
{
    private readonly string _name;
    private readonly string? _rules;
    private readonly RuledShape<T> _shape;
    private readonly CollectionObject _named;
    // One instance for each map, because it keeps the calls on an item in order.
    private readonly ConcurrentDictionary<string, object> _maps = new(StringComparer.Ordinal);

    /// <param name="name">The local name of the space.</param>
    /// <param name="rules">The rules of a new space, or null to create none.</param>
    /// <param name="objects">Resolves the name to an object.</param>
    /// <param name="shape">The declared maps.</param>
    /// <exception cref="HhsException">The rules have a mistake, or the class does not fit them.</exception>
    public TypedRuledSpace(string name, string? rules, INamedObjects objects, RuledShape<T> shape)
    {
        _rules = shape.RequireFit(rules);
        (_name, _shape) = (ArgumentChecks.NotNull(name), shape);
        _named = new(name, RuledSpaceType.Id, Create, new Resolver(this, objects), isPrivate: true)
        {
            DescribeHiddenData = count => DescribeHiddenData(name, count),
        };
    }

    /// <summary>The owner cards of a new space's other owners.</summary>
    public IReadOnlyCollection<string> OwnerCards { get; init; } = [];

    public override async Task OpenAsync(CancellationToken cancel)
    {
        try
        {
            var space = await HandleAsync(cancel).ConfigureAwait(false);
            if (await SharedOwnership.FindMissingOwnerAsync(_name, space.Object, OwnerCards).ConfigureAwait(false) is { } missing)
                space.Object.Host.Runtime.Warn(missing);
            string text = await space.WarnIfRulesDifferAsync(_name, _rules, cancel).ConfigureAwait(false);
            // The members may have changed the rules since this version of the app was built. It must still open, and can do what still fits.
            if (text != _rules && _shape.FindMisfit(RuleBook.TryRead(text, out _)!) is { } misfit)
                space.Object.Host.Runtime.Warn($"the app's classes do not fit the rules of the space '{_name}': {misfit}");
        }
        catch (HhsException refused) when (IsNotSyncedYet(refused))
        {
            // This is no error: the space and its key will arrive later from a peer.
        }
    }

    public async Task<IRuledSpace<T>> OpenedAsync(CancellationToken cancel)
    {
        await OpenAsync(cancel).ConfigureAwait(false);
        return this;
    }

    public async Task<IRuledSpace<T>> JoinedAsync(string invitation, CancellationToken cancel)
    {
        await JoinAsync(invitation, cancel).ConfigureAwait(false);
        return this;
    }

    /// <summary>Opens the space when a host starts. A host without a text of rules starts without the space, and can join it later.</summary>
    public async Task OpenIfAnyAsync(CancellationToken cancel)
    {
        if (_rules is not null || await ExistsAsync(cancel).ConfigureAwait(false)) await OpenAsync(cancel).ConfigureAwait(false);
    }

    public override async Task JoinAsync(string invitation, CancellationToken cancel = default)
    {
        var parsed = ObjectInvitations.Read(invitation);
        if (parsed.TypeName == GroupType.Id) throw new HhsException(GroupMessages.InvitationIsToGroup);
        if (parsed.TypeName is { Length: > 0 } type and not (PrivateType.Id or RuledSpaceType.Id))
            throw HhsException.Invalid($"the invitation is to {TypeTitles.Of(type)}, not to a space with rules");
        bool exists = await ExistsAsync(cancel).ConfigureAwait(false);
        if (exists) await ReplaceAsync(invitation, cancel).ConfigureAwait(false);
        else await _named.SwitchToAsync(parsed, null, cancel).ConfigureAwait(false);
        await OpenAsync(cancel).ConfigureAwait(false);
        if (!exists || parsed.Link is not { } link) return;
        var check = MissedRole.DescribeAsync(await _named.OpenAsync(cancel).ConfigureAwait(false), link.KeyId, cancel);
        if (await CollectionObject.OrDefaultAsync(check).ConfigureAwait(false) is { } missed) throw HhsException.Invalid(missed);
    }

    public IReplicatedMap<TItem> Map<TItem>(Func<T, MapMember<TItem>> map) where TItem : notnull
    {
        var member = Select(map);
        return (IReplicatedMap<TItem>)_maps.GetOrAdd(member.Record.Name, name => new RuledMap<TItem>(_named, name, member.Format));
    }

    public Task<string> AuthorAsync(CancellationToken cancel = default) => _named.AskAsync<string>(new RuledMessages.GetAuthor(), cancel);

    public async Task<string> InviteAsync(MemberRight right, int uses = 1, TimeSpan? expires = null, CancellationToken cancel = default) =>
        await (await _named.OpenAsync(cancel).ConfigureAwait(false)).InviteAsync(right, uses, expires, cancel).ConfigureAwait(false);

    public Task<string> RulesAsync(CancellationToken cancel = default) => _named.AskAsync<string>(new RuledMessages.GetRules(), cancel);

    public async Task<TransactionOutcome> SetRulesAsync(string rules, string? key = null, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(rules);
        return await (await HandleAsync(cancel).ConfigureAwait(false)).SetRulesAsync(rules, key, cancel).ConfigureAwait(false);
    }

    public async Task<string?> WhyRefusedAsync(Action<T, Transaction> build, CancellationToken cancel = default)
    {
        var transaction = new Transaction();
        ArgumentChecks.NotNull(build)(_shape.Maps, transaction);
        var space = await HandleAsync(cancel).ConfigureAwait(false);
        var refusal = await TypedPuts.Of(transaction).ForeseeAsync(async () =>
        {
            var prepared = await PrepareAsync(space, transaction, cancel).ConfigureAwait(false);
            return await space.RefusalOfAsync(prepared, cancel).ConfigureAwait(false);
        }).ConfigureAwait(false);
        return refusal?.Text;
    }

    public async Task<TResult> ReadFinalAsync<TResult>(Func<T, SpaceSnapshot, TResult> read, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(read);
        return read(_shape.Maps, await FinalSnapshotAsync([], cancel).ConfigureAwait(false));
    }

    public async Task<IReadOnlyDictionary<string, TItem>> ReadFinalAsync<TItem>(Func<T, MapMember<TItem>> map, CancellationToken cancel = default)
        where TItem : notnull
    {
        var member = Select(map);
        return (await FinalSnapshotAsync([member.Record], cancel).ConfigureAwait(false)).ItemsOf(member);
    }

    public Task<bool> IsFinalAsync<TItem>(Func<T, MapMember<TItem>> map, string key, CancellationToken cancel = default) where TItem : notnull =>
        _named.AskAsync<bool>(new RuledMessages.IsFinal(Select(map).Record.Name, ArgumentChecks.NotNull(key)), cancel);

    public Task<SealerStatus> SealerAsync(CancellationToken cancel = default) => _named.AskAsync<SealerStatus>(new SealMessages.GetSealer(), cancel);

    public async Task AppointSealerAsync(string? words = null, KeyId? device = null, CancellationToken cancel = default) =>
        await (await _named.OpenAsync(cancel).ConfigureAwait(false)).AppointSealerAsync(words, device, cancel).ConfigureAwait(false);

    public async Task ForceAppointSealerAsync(string? words = null, KeyId? device = null, CancellationToken cancel = default)
    {
        var space = await _named.OpenAsync(cancel).ConfigureAwait(false);
        await new SealerAppointment(space) { IsForced = true }.RunAsync(words, device, cancel).ConfigureAwait(false);
    }

    protected override Task<CollectionObject> GetNamedObjectAsync(CancellationToken cancel) => Task.FromResult(_named);

    // The rules declare the maps, so none is ever added, and the class needs no list of them.
    protected override Task<NamedMembers> MembersOfAsync(SpaceHandle space, CancellationToken cancel) => Task.FromResult(new NamedMembers([]));

    protected override ValueTask<Transaction> PrepareAsync(SpaceHandle space, Transaction transaction, CancellationToken cancel) =>
        ClusterPuts.FitAsync(space, transaction, cancel);

    protected override T Make(NamedMembers members) => _shape.Maps;

    protected override Task<string> OwnAuthorAsync(SpaceHandle space, CancellationToken cancel) => AuthorAsync(cancel);

    private async Task<SpaceSnapshot> FinalSnapshotAsync(SpaceMember[] maps, CancellationToken cancel)
    {
        var snapshot = await _named.AskAsync<SpaceSnapshot>(new RuledMessages.ReadFinal(maps), cancel).ConfigureAwait(false);
        snapshot.Host = _named.Host;
        return snapshot;
    }

    private MapMember<TItem> Select<TItem>(Func<T, MapMember<TItem>> map) where TItem : notnull => ArgumentChecks.NotNull(map)(_shape.Maps);

    private Literal.Map Create(string seed) => RuledPayloads.Create(seed, _rules!);

    // The name moves before the join is judged, so that the join outlasts a restart. A refusal must not cost the user her former space.
    private async Task ReplaceAsync(string invitation, CancellationToken cancel)
    {
        var former = await _named.OpenAsync(cancel).ConfigureAwait(false);
        try
        {
            await _named.JoinAsync(invitation, new NamedMemberMessages.CountWrites(), null, cancel).ConfigureAwait(false);
        }
        catch (HhsException refused) when (refused.Why == AccessErrors.NotAMember)
        {
            await _named.Scope.RunAsync(_ => former.Host.Notes.Host.NameAsync(_name, former.Id), CancellationToken.None).ConfigureAwait(false);
            throw;
        }
    }

    // With a text of rules, this creates the space.
    private async Task<bool> ExistsAsync(CancellationToken cancel)
    {
        try
        {
            await _named.OpenAsync(cancel).ConfigureAwait(false);
            return true;
        }
        catch (HhsException refused) when (refused.Why == RuledCalls.NoSpace)
        {
            return false;
        }
    }

    // Opens the name as that of a space with rules, so that an unused object gives way.
    private sealed class Resolver(TypedRuledSpace<T> space, INamedObjects objects) : INamedObjects
    {
        public CallScope Scope => objects.Scope;

        public Task<NameBinding> OpenAsync(string name, Func<string, Literal.Map> create, bool isPrivate, CancellationToken cancel) =>
            objects.OpenRuledAsync(name, space._rules is null ? null : create(SystemRandom.NewSeed()), space.OwnerCards, cancel);

        public Task<ObjectHandle> JoinAsync(ObjectInvitation invitation, string? name, string? part, CancellationToken cancel) =>
            objects.JoinAsync(invitation, name, part, cancel);

        public Task JoinWithItemsAsync(ObjectInvitation invitation, string name, CancellationToken cancel) =>
            objects.JoinWithItemsAsync(invitation, name, cancel);
    }
}
