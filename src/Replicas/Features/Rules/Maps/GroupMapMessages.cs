using Hhs.Actors.Objects;

namespace Hhs.Replicas;

/// <summary>Applies the messages of an ordinary map to one map of a group. Each message here wraps one of those with the map's name.</summary>
internal static class GroupMapMessages
{
    /// <summary>Makes a handle of a group a handle of one of its maps.</summary>
    public sealed record View(string Map) : IObjectView
    {
        /// <summary>True if queries see only the final items.</summary>
        public bool IsFinal { get; init; }

        public IObjectCommand Wrap(IObjectCommand command) => new Write(Map, command);

        public IObjectQuery Wrap(IObjectQuery query) => new Read(Map, query, IsFinal);

        public IObjectDelta Wrap(IObjectDelta delta) => new Changes(Map, delta);
    }

    /// <summary>Writes a command of an ordinary map as a transaction, which stays in the review if it is rolled back.</summary>
    public sealed record Write(string Map, IObjectCommand Command) : IConcurrentCommand
    {
        /// <inheritdoc/>
        public Reject? Plan(ReplicatedObject target, DagVersion now, List<IObjectCommand> operations, List<ContentHash> unseen)
        {
            bool isIncrement = Command is AdditionMessages.Add or MapMessages.Change { Written.Additions.Count: > 0 };
            if (isIncrement && GroupSpace.Of(target) is { } group)
                operations.AddRange(CounterStarts.Before(group.Space.Settle(now), settled => DraftAt(settled, out _)));
            operations.Add(this);
            return null;
        }

        /// <inheritdoc/>
        public Literal? Build(ReplicatedObject target, DagVersion at, SecretKey author, out Reject why) =>
            TransactionAt(target, at, out why)?.Build(target, at, author, out why);

        /// <inheritdoc/>
        public object? Explain(ReplicatedObject target, DagVersion at, SecretKey author) => TransactionAt(target, at, out _)?.Explain(target, at, author);

        private IObjectCommand? TransactionAt(ReplicatedObject target, DagVersion at, out Reject why)
        {
            why = NoMaps(target);
            if (GroupSpace.Of(target) is not { } space) return null;
            return DraftAt(space.Space.Settle(at), out why) is { } draft ? new SpaceMessages.Write(draft.ToPayload()) : null;
        }

        private TransactionDraft? DraftAt(Settlement now, out Reject why)
        {
            var draft = new TransactionDraft(now, [], isReviewed: true);
            if (GroupItemWrites.OperationsOf(Command, draft.ItemsOf(Map), out why) is not { } operations) return null;
            foreach (var operation in operations) draft.Add(Map, operation, GroupItemWrites.CountersOf(Command));
            return draft;
        }
    }

    /// <summary>Sets properties of an item, as the command of a <see cref="Write"/>. Unlike a put, it refuses a missing item.</summary>
    public sealed record Update(StoredItem Item) : GroupTextMessages.GroupCommand;

    /// <summary>Puts items with distinct keys into a map of a group, in few transactions. If the rules refuse one item, none is written.</summary>
    /// <param name="Map">The map.</param>
    /// <param name="Items">The items.</param>
    /// <param name="Fallbacks">Other forms of some items, each of which is tried if the item with its key is refused.</param>
    public sealed record PutAll(string Map, StoredItem[] Items, StoredItem[] Fallbacks) : IObjectCommand
    {
        /// <summary>Items as an import has read them. An item is refused if it would overwrite a later change of its counterpart here.</summary>
        public StoredItem[] Seen { get; init; } = [];

        /// <summary>True to refuse the call if the rules could let an item pass only because it shares a transaction.</summary>
        public bool MustPassAlone { get; init; }

        /// <inheritdoc/>
        public Literal? Build(ReplicatedObject target, DagVersion at, SecretKey author, out Reject why) =>
            CommandHelpers.Refuse($"object {target.Id} is {TypeTitles.Of(target)}, not a group", out why);
    }

    /// <summary>Judges the put of each item alone, after the earlier ones that pass. It writes nothing.</summary>
    /// <remarks>The answer is an array of strings: for each item the reason of its refusal, or an empty string.</remarks>
    public sealed record JudgeEach(PutAll Put) : IObjectQuery
    {
        /// <inheritdoc/>
        public object Answer(ReplicatedObject target, DagVersion at) => NoMaps(target);
    }

    /// <summary>Answers a query of an ordinary map. Items come by their <c>order</c>, and then in the ordinal order of their keys.</summary>
    public sealed record Read(string Map, IObjectQuery Query, bool IsFinal = false) : IObjectQuery
    {
        /// <inheritdoc/>
        public object Answer(ReplicatedObject target, DagVersion at)
        {
            if (GroupSpace.Of(target) is not { } space) return NoMaps(target);
            if (IsFinal) at = space.FinalVersionAt(at);
            var items = ItemsAt(space, Map, at);
            var rules = space.RulesAt(at).Maps.GetValueOrDefault(Map);
            return Query switch
            {
                GroupForms.GetOverwritten => rules?.Overwritten ?? [],
                ListMessages.HasOrder => false,
                MapMessages.Count => items.Count,
                MapMessages.Find find => All(items, rules).Where(item => find.Has(item.Properties)).ToArray(),
                MapMessages.Get(null) => All(items, rules).ToArray(),
                MapMessages.Get({ } keys) => keys.Select(key => ItemIn(items, key)).Where(item => item.Itself is not null).ToArray(),
                MapMessages.New wanted => GroupItemWrites.Changed(wanted, items),
                QueryMessages.Count count => Search(count.Query).Found.Count,
                QueryMessages.Find find => FoundItems.Of(Search(find.Query), row => new(row.Key, row.Text)),
                // Transactions have one order, so their writes never compete for a property.
                ObjectMessages.Conflicts => Array.Empty<Conflict>(),
                ObjectMessages.GetTypeId => target.TypeId,
                _ => Unsupported(Query),
            };

            IndexSearch Search(ItemQuery query) => GroupIndexes.Of(space).Search(Map, at, query);
        }

        private static IEnumerable<StoredItem> All(ItemMap items, MapRules? rules) =>
            ItemOrders.Sort(items, rules).Select(item => new StoredItem(item.Key, true, item.Value));
    }

    /// <summary>Reports the changes of the map as an ordinary map does. A rollback is a change like any other.</summary>
    public sealed record Changes(string Map, IObjectDelta Delta) : IMergeableDelta
    {
        IObjectDelta IMergeableDelta.Inner => Delta;

        /// <inheritdoc/>
        public object? Between(ReplicatedObject target, DagVersion before, DagVersion after)
        {
            if (GroupSpace.Of(target) is not { } space) return null;
            return Delta switch
            {
                FormMessages.Batches batches => (batches with { Delta = this with { Delta = batches.Delta } }).Between(target, before, after),
                MapMessages.Changes => ChangedItems(space, before, after) is [_, ..] items ? items : null,
                MapMessages.ChangesFromStart => ChangedItems(space, before, after) is var items && (items.Length > 0 || before.Tips.Length == 0) ? items : null,
                QueryMessages.Concerns(var query) => before.Tips.Length == 0 || MayAffect(space, query, before, after) ? true : null,
                _ => Delta.Between(target, before, after),
            };
        }

        // Only the changed items are tested, so a write that the query does not concern costs no search.
        private bool MayAffect(GroupSpace space, ItemQuery query, DagVersion before, DagVersion after)
        {
            var keys = space.ChangedKeys(Map, before, after);
            // A state from another log may no longer have the old values.
            if (space.Space.Settle(before).Given is { HasOnlyState: true }) return keys.Count > 0;
            var (old, now, scratch) = (ItemsAt(space, Map, before), ItemsAt(space, Map, after), new SortKey());
            return keys.Any(key => MayMatch(old.Find(key)) || MayMatch(now.Find(key)));

            bool MayMatch(GroupItem? item) => item is not null && ItemCondition.AllHold(query.Where, item.TextToArray(), scratch) != false;
        }

        private StoredItem[] ChangedItems(GroupSpace space, DagVersion before, DagVersion after)
        {
            var now = ItemsAt(space, Map, after);
            return [.. space.ChangedKeys(Map, before, after).Select(key => ItemIn(now, key))];
        }
    }

    /// <summary>Returns the refusal of a message that only an ordinary map understands.</summary>
    public static Reject Unsupported(object message) =>
        new(RejectCode.InvalidOperation, $"{message.GetType().Name} does not apply to a map with rules");

    // A map that no rules have declared yet reads as empty, because its amendment may be on its way.
    private static ItemMap ItemsAt(GroupSpace space, string map, DagVersion at) => space.MapAt(map, at) ?? ItemMap.Empty;

    private static StoredItem ItemIn(ItemMap items, string key) => items[key] is { } item ? new(key, true, item) : new(key, null, Literal.Map.Empty);

    private static Reject NoMaps(ReplicatedObject target) =>
        new(RejectCode.InvalidOperation, $"object {target.Id} is {TypeTitles.Of(target)}, which has no maps with rules");
}
