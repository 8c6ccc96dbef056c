using Hhs.Actors.Objects;
using Hhs.Model.Types.Record;

namespace Hhs.Replicas;

/// <summary>
/// The messages for a map, which is stored in a record object: commands, queries, and deltas (descriptions of the changes between two versions).
/// </summary>
internal static class MapMessages
{
    /// <summary>
    /// Writes the changed properties of some items in one operation. It is refused with <see cref="TooMuch"/> if they need too many fields.
    /// </summary>
    /// <remarks>A single complete item (see <see cref="StoredItem.AsComplete"/>) takes as many operations as it needs.</remarks>
    public sealed record Put(IReadOnlyList<StoredItem> Items) : ISplittableCommand
    {
        /// <summary>True to refuse the command with <see cref="NothingToDo"/> if it would change nothing.</summary>
        public bool OnlyIfDifferent { get; init; }

        /// <inheritdoc/>
        public Literal? Build(ReplicatedObject target, DagVersion at, SecretKey author, out Reject why)
        {
            why = target is ReplicatedRecord ? default : CommandHelpers.Mismatch<ReplicatedRecord>(target);
            if (target is not ReplicatedRecord record) return null;
            var view = record.View(at);
            var fields = new List<(string, Literal)>();
            bool differs = !OnlyIfDifferent;
            foreach (var item in Items)
            {
                ItemFields.RequireNoAttachment(item);
                int before = fields.Count;
                var now = ItemFields.Of(record, view, item.Key);
                differs |= now.Write(WithoutLeftovers(item, now), fields);
                if (item.Additions.Count > 0 && AdditionMessages.Write(item, now, view.Numbers, fields) is { } refusal)
                    return CommandHelpers.Refuse(refusal, out why);
                differs |= fields.Count > before + 1;
            }
            if (!differs) why = NothingToDo;
            else if (fields.Count > RecordPayloads.FieldsMax) why = TooMuch;
            return why.Detail is null ? record.Sign(RecordPayloads.Set([.. fields]), at, author) : null;
        }

        /// <inheritdoc/>
        public IReadOnlyList<IObjectCommand> Split(ReplicatedObject target, DagVersion at, int bytesMax)
        {
            if (target is not ReplicatedRecord record || Items is not [{ IsComplete: true, Additions.Count: 0 } item]) return [];
            var stored = ItemFields.Of(record, record.View(at), item.Key);
            var fields = new List<(string, Literal)>();
            stored.Write(WithoutLeftovers(item, stored), fields);
            return [.. ItemBatches.OfFields(fields, bytesMax).Select(part => new RecordMessages.Set(part))];
        }

        // The query New has listed the leftovers, but another call may have removed or replaced the item since.
        private static StoredItem WithoutLeftovers(StoredItem item, ItemFields stored)
        {
            if (!stored.MayHaveExisted || !item.RemovesOthers(exists: stored.Itself is not null)) return item;
            return item.WithoutOthers(stored.Names.Where(name => !stored.ValueOf(name).Equals(ItemJson.Absent)));
        }
    }

    /// <summary>
    /// Updates an item, unless another write has changed the same properties first. In that case it is refused with <see cref="ChangedMeanwhile"/>.
    /// </summary>
    /// <remarks>
    /// <c>Seen</c> is the item as the caller read it, and <c>Written</c> holds the properties to write.
    /// If <c>Seen</c> includes the item's version, the caller's update may depend on that version. Then a change to any property causes a refusal.
    /// </remarks>
    public sealed record Change(StoredItem Seen, StoredItem Written) : IObjectCommand
    {
        /// <inheritdoc/>
        public Literal? Build(ReplicatedObject target, DagVersion at, SecretKey author, out Reject why)
        {
            why = ChangedMeanwhile;
            return target is ReplicatedRecord record && !IsUnchanged(record, at) ? null : new Put([Written]).Build(target, at, author, out why);
        }

        private bool IsUnchanged(ReplicatedRecord record, DagVersion at)
        {
            var changed = MapItems.Latest(record).ChangedPropertiesOf(Seen.Key);
            if (Seen.Version is not null && Seen.Version != ItemVersions.TextOf(ItemVersions.Of(record, at, Seen.Key, changed))) return false;
            return ItemFields.Of(record, record.View(at), Seen.Key).IsUnchangedSince(Seen, Written);
        }
    }

    /// <summary>
    /// Removes an item. The record fields that hold its properties are kept, so that a concurrent edit of one property can bring back the whole item.
    /// </summary>
    public sealed record Remove(string Key) : ObjectCommand<ReplicatedRecord>
    {
        internal override Literal.Map PayloadFor(ReplicatedRecord target, DagVersion at) => RecordPayloads.Remove(StoredItem.Field(Key, ""));
    }

    /// <summary>
    /// Removes an item. It is refused with <see cref="NothingToDo"/> if the item is already removed, even by a removal that is not stored yet.
    /// </summary>
    public sealed record RemoveIfThere(string Key) : IObjectCommand
    {
        /// <inheritdoc/>
        public Literal? Build(ReplicatedObject target, DagVersion at, SecretKey author, out Reject why)
        {
            why = NothingToDo;
            bool isGone = target is ReplicatedRecord record && ItemFields.Of(record, record.View(at), Key).Itself is null;
            return isGone ? null : new Remove(Key).Build(target, at, author, out why);
        }
    }

    /// <summary>Returns a <see cref="bool"/> that is true if the record is used for ordinary named fields instead of map items.</summary>
    public sealed record HasFields : ObjectQuery<ReplicatedRecord>
    {
        // A record can also store a replicated list, with the order of the items in one special field.
        // A partial copy knows only that field's name and not its contents, so it skips the field.
        internal override object AnswerFor(ReplicatedRecord target, DagVersion at) =>
            target.AllFieldNames.FirstOrDefault(field => field != ListMessages.Order || target.Scope.PartialData is null) is { } first
            && StoredItem.Of(first).Key is null;
    }

    /// <summary>Returns a <see cref="bool"/> that is true if the record ever had an item, even one that has been removed.</summary>
    public sealed record HadItems : ObjectQuery<ReplicatedRecord>
    {
        internal override object AnswerFor(ReplicatedRecord target, DagVersion at) => target.AllFieldNames.Any(field => StoredItem.Of(field) is (not null, ""));
    }

    /// <summary>
    /// Returns a sample of the record's fields, as a list of <see cref="RecordField"/>.
    /// It has the fields of the items in <c>Keys</c>, the fields of the first 1,000 items, and all fields that belong to no item.
    /// </summary>
    /// <remarks>This sample shows the shape of a large map much faster than reading all fields.</remarks>
    public sealed record Sample(IReadOnlyList<string> Keys) : ObjectQuery<ReplicatedRecord>
    {
        internal override object AnswerFor(ReplicatedRecord target, DagVersion at)
        {
            var view = target.View(at);
            var first = target.AllFieldNames.Where(field => StoredItem.Of(field) is (not null, "") && view.Value(field) is not null).Take(SampledItems);
            var keys = first.Select(field => field[..^1]).Concat(Keys).ToHashSet(StringComparer.Ordinal);
            return RecordMessages.GetFields.Among(target.AllFieldNames.Where(field => StoredItem.Of(field).Key is not { } key || keys.Contains(key)), view);
        }

        private const int SampledItems = 1_000;
    }

    /// <summary>Returns the number of items as an <see cref="int"/>.</summary>
    public sealed record Count : ObjectQuery<ReplicatedRecord>
    {
        /// <summary>The table to read, or null for the whole map.</summary>
        [field: NonSerialized]
        public MapTable? Table { get; init; }

        internal override object AnswerFor(ReplicatedRecord target, DagVersion at) => MapItems.At(target, at, Table).CountItems();
    }

    /// <summary>Returns a list of the existing items with the given keys, or of all items if <c>Keys</c> is null.</summary>
    public sealed record Get(IReadOnlyList<string>? Keys = null) : ObjectQuery<ReplicatedRecord>
    {
        /// <summary>The table to read, or null for the whole map.</summary>
        [field: NonSerialized]
        public MapTable? Table { get; init; }

        internal override object AnswerFor(ReplicatedRecord target, DagVersion at)
        {
            var cache = MapItems.At(target, at, Table);
            return (IReadOnlyList<StoredItem>)[.. Keys is null ? cache.All : Keys.Select(cache.Get).OfType<StoredItem>()];
        }
    }

    /// <summary>
    /// Returns a list of the items in which a property equals <c>Value</c>.
    /// Items that lack the property are included too, because its default value, which only the caller knows, may match.
    /// </summary>
    /// <param name="Names">The property's current name, then its former names. The first name that an item has is used.</param>
    /// <param name="Value">The value to find.</param>
    public sealed record Find(IReadOnlyList<string> Names, Literal Value) : ObjectQuery<ReplicatedRecord>
    {
        /// <summary>The table to read, or null for the whole map.</summary>
        [field: NonSerialized]
        public MapTable? Table { get; init; }

        internal override object AnswerFor(ReplicatedRecord target, DagVersion at)
        {
            // Each value is always serialized to the same JSON text. So a search for the bytes of "name":value can rule out an item without parsing it.
            byte[][] texts = [.. Names.Select(name => JsonText.Write(Literal.Map.Of((name, Value)))[1..^1])];
            byte[][] names = [.. Names.Select(name => JsonText.Write((Literal)name))];
            var cache = MapItems.At(target, at, Table);
            return (IReadOnlyList<StoredItem>)[.. cache.All.Where(IsFound)];

            bool IsFound(StoredItem item)
            {
                if (cache.IsSpelledTwice(item.Key)) return true;
                bool mayMatch = ContainsAny(texts, item.Text) || !ContainsAny(names, item.Text);
                return mayMatch && Has(item.Properties);
            }
        }

        /// <summary>Returns true if an item with these properties belongs to the result.</summary>
        public bool Has(Literal.Map properties) => Names.Select(name => properties[name]).FirstOrDefault(value => value is not null)?.Equals(Value) != false;

        private static bool ContainsAny(byte[][] parts, ReadOnlySpan<byte> text)
        {
            foreach (byte[] part in parts) if (text.IndexOf(part) >= 0) return true;
            return false;
        }
    }

    /// <summary>Compares the wanted items with the stored items. Returns a list of the new and changed items, ready to be written.</summary>
    /// <param name="Items">The wanted items.</param>
    /// <param name="AreWhole">True to remove stored properties that a wanted item lacks. False leaves them unchanged.</param>
    public sealed record New(IReadOnlyList<StoredItem> Items, bool AreWhole = false) : ObjectQuery<ReplicatedRecord>
    {
        internal override object AnswerFor(ReplicatedRecord target, DagVersion at)
        {
            var cache = MapItems.At(target, at);
            var changed = new List<StoredItem>();
            foreach (var item in Items)
            {
                var old = cache.Get(item.Key);
                var storedProperties = old?.Properties ?? Literal.Map.Empty;
                var names = storedProperties.Entries.ToArray().Select(property => property.Key);
                // A new item must not inherit the properties of a removed item with the same key.
                var written = old switch
                {
                    null => item.WithoutOthers(ItemFields.Of(target, target.View(at), item.Key).Names),
                    _ when AreWhole => item.WithoutOthers(names),
                    _ => item.SpelledAs(names, storedProperties.Has),
                };
                if (old is null || !old.Itself!.Equals(item.Itself) || Differs(storedProperties, written.Properties)) changed.Add(written);
            }
            return (IReadOnlyList<StoredItem>)changed;
        }

        private static bool Differs(Literal.Map storedProperties, Literal.Map written)
        {
            foreach (var (name, value) in written.Entries) if (!value.Equals(storedProperties[name] ?? ItemJson.Absent)) return true;
            return false;
        }
    }

    /// <summary>
    /// Reports the items that changed between two versions, as a list.
    /// New items appear in the order in which <see cref="Get"/> returns them. A removed item has only its key.
    /// </summary>
    public sealed record Changes : IMergeableDelta
    {
        /// <summary>The table to read, or null for the whole map.</summary>
        [field: NonSerialized]
        public MapTable? Table { get; init; }

        /// <inheritdoc/>
        public object? Between(ReplicatedObject target, DagVersion before, DagVersion after)
        {
            if (target is not ReplicatedRecord record) return null;
            Table?.WarnIfUnknown(record);
            if (before.Tips.Length == 0 && record.Scope is { Parent: null, PartialData: null, ComparedCopy: null }) return FromStart(record, after);
            var changed = MapItems.KeysOf(record.FieldsBetween(before, after));
            changed = [.. changed.Where(key => Table?.Contains(key) != false && !MapItems.IsWithdrawal(record, key))];
            if (changed.Count == 0) return null;
            // When a partial copy gets a new snapshot, `record` is only a temporary object for comparing the two snapshots.
            // It lacks the counter increments made since the snapshot, so read the items from the real partial copy.
            var now = record.Scope.ComparedCopy is ReplicatedRecord part
                ? MapItems.At(part, part.Scope.Log.FrontierVersion, Table)
                : MapItems.At(record, after, Table);
            return (IReadOnlyList<StoredItem>)[.. changed.Select(key => now.Get(key) ?? new(key, null, Literal.Map.Empty))];
        }

        // The cache knows all keys, and reads all items at once. That is several times faster than comparing each field with the empty version.
        private List<StoredItem>? FromStart(ReplicatedRecord record, DagVersion at)
        {
            var items = MapItems.At(record, at, Table).ReadWritten();
            items.RemoveAll(item => MapItems.IsWithdrawal(record, item.Key));
            return items.Count > 0 ? items : null;
        }
    }

    /// <summary>
    /// Works like <see cref="Changes"/>, but reports an empty list for the initial state of an empty map.
    /// Otherwise a web page that waits for its first list of items would wait forever.
    /// </summary>
    public sealed record ChangesFromStart : IObjectDelta
    {
        /// <summary>The table to read, or null for the whole map.</summary>
        [field: NonSerialized]
        public MapTable? Table { get; init; }

        /// <inheritdoc/>
        public object? Between(ReplicatedObject target, DagVersion before, DagVersion after) =>
            new Changes { Table = Table }.Between(target, before, after) ?? (before.Tips.Length == 0 ? Array.Empty<StoredItem>() : null);
    }

    /// <summary>Returns a list of <see cref="Conflict"/> for the items with the given keys, or for all items if <c>Keys</c> is null.</summary>
    public sealed record Apart(IReadOnlyList<string>? Keys = null) : ObjectQuery<ReplicatedRecord>
    {
        internal override object AnswerFor(ReplicatedRecord target, DagVersion at)
        {
            if (Keys is null) return (IReadOnlyList<Conflict>)[.. target.Conflicts(at, at).Where(conflict => conflict.Path.Count == 0)];
            var (view, cache) = (target.View(at), MapItems.At(target, at));
            return (IReadOnlyList<Conflict>)[.. from key in Keys
                from property in cache.ChangedPropertiesOf(key).Prepend("")
                let conflict = view.ConflictIn(StoredItem.Field(key, property))
                where conflict is not null
                select conflict];
        }
    }

    /// <summary>The refusal of a <see cref="Change"/> whose item has changed. The caller reads the item again and retries.</summary>
    public static readonly Reject ChangedMeanwhile = new(RejectCode.Declined, "the item has been changed meanwhile");

    /// <summary>The refusal of a command that would change nothing.</summary>
    public static readonly Reject NothingToDo = new(RejectCode.Declined, "it is so already");

    /// <summary>The refusal of a <see cref="Put"/> that needs more fields than one operation can write. The caller retries with fewer items.</summary>
    public static readonly Reject TooMuch = new(RejectCode.OverLimit, $"one operation writes {RecordPayloads.FieldsMax} fields");
}
