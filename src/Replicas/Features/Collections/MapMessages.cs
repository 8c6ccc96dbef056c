using Hhs.Actors.Objects;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Model.Types.Record;

namespace Hhs.Actors.Collections;

/// <summary>Commands, questions and deltas for a record that is a map.</summary>
internal static class MapMessages
{
    /// <summary>Writes what differs of some items, by one operation; refuses with <see cref="TooMuch"/> what is more than that holds.</summary>
    public sealed record Put(IReadOnlyList<StoredItem> Items) : IObjectCommand
    {
        /// <summary>Refuses with <see cref="NothingToDo"/> what is there as it is.</summary>
        public bool OnlyIfDifferent { get; init; }

        /// <inheritdoc/>
        public Literal? Build(ReplicatedObject target, DagVersion at, SecretKey author, out Reject why)
        {
            why = target is ReplicatedRecord ? default : ObjectTypes.Mismatch<ReplicatedRecord>(target);
            if (target is not ReplicatedRecord record) return null;
            var view = record.View(at);
            var fields = new List<(string, Literal)>();
            bool differs = !OnlyIfDifferent;
            foreach (var item in Items)
            {
                ItemFields.RequireNoAttachment(item);
                int before = fields.Count;
                var now = ItemFields.Of(record, view, item.Key);
                differs |= now.Write(item, fields);
                if (item.Additions.Count > 0 && AdditionMessages.Write(item, now, view.Numbers, fields) is { } refusal)
                    return ObjectTypes.Refuse(refusal, out why);
                differs |= fields.Count > before + 1;
            }
            if (!differs) why = NothingToDo;
            else if (fields.Count > RecordPayloads.FieldsMax) why = TooMuch;
            return why.Detail is null ? record.Sign(RecordPayloads.Set([.. fields]), at, author) : null;
        }
    }

    /// <summary>Writes some properties of an item, if they are as somebody has seen them; else refuses with <see cref="ChangedMeanwhile"/>.</summary>
    /// <remarks>A caller who has seen the item's version may have compared it. Then every change counts.</remarks>
    public sealed record Change(StoredItem Seen, StoredItem Written) : IObjectCommand
    {
        /// <inheritdoc/>
        public Literal? Build(ReplicatedObject target, DagVersion at, SecretKey author, out Reject why)
        {
            why = ChangedMeanwhile;
            return target is ReplicatedRecord record && !IsAsSeen(record, at) ? null : new Put([Written]).Build(target, at, author, out why);
        }

        private bool IsAsSeen(ReplicatedRecord record, DagVersion at)
        {
            var changed = MapItems.Latest(record).ChangedOf(Seen.Key);
            if (Seen.Version is not null && Seen.Version != ItemVersions.TextOf(ItemVersions.Of(record, at, Seen.Key, changed))) return false;
            return ItemFields.Of(record, record.View(at), Seen.Key).Is(Seen, Written);
        }
    }

    /// <summary>Removes an item; its properties stay for who changes it at the same time.</summary>
    public sealed record Remove(string Key) : ObjectCommand<ReplicatedRecord>
    {
        internal override Literal.Map PayloadFor(ReplicatedRecord target, DagVersion at) => RecordPayloads.Remove(StoredItem.Field(Key, ""));
    }

    /// <summary>The same; refuses with <see cref="NothingToDo"/> where the item is gone, also by a removal that is still on its way to the disk.</summary>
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

    /// <summary>Whether the record has fields of its own, and is no map; answers <see cref="bool"/>.</summary>
    public sealed record HasFields : ObjectQuery<ReplicatedRecord>
    {
        // A part of a list has the name of its order, and not what is in it.
        internal override object AnswerFor(ReplicatedRecord target, DagVersion at) =>
            target.FieldsEver.FirstOrDefault(field => field != ListMessages.Order || target.Scope.Held is null) is { } first
            && StoredItem.Of(first).Key is null;
    }

    /// <summary>Whether an item was ever put in, also one that is gone and has left its properties; answers <see cref="bool"/>.</summary>
    public sealed record HadItems : ObjectQuery<ReplicatedRecord>
    {
        internal override object AnswerFor(ReplicatedRecord target, DagVersion at) => target.FieldsEver.Any(field => StoredItem.Of(field) is (not null, ""));
    }

    /// <summary>The fields of some items and of the first thousand, and those that are of no item; answers a list of <see cref="RecordField"/>.</summary>
    /// <remarks>That tells the shape of a large map at a fraction of the time that all fields take.</remarks>
    public sealed record Sample(IReadOnlyList<string> Keys) : ObjectQuery<ReplicatedRecord>
    {
        internal override object AnswerFor(ReplicatedRecord target, DagVersion at)
        {
            var view = target.View(at);
            var first = target.FieldsEver.Where(field => StoredItem.Of(field) is (not null, "") && view.Value(field) is not null).Take(SampledItems);
            var keys = first.Select(field => field[..^1]).Concat(Keys).ToHashSet(StringComparer.Ordinal);
            return RecordMessages.GetFields.Among(target.FieldsEver.Where(field => StoredItem.Of(field).Key is not { } key || keys.Contains(key)), view);
        }

        private const int SampledItems = 1_000;
    }

    /// <summary>How many items there are; answers <see cref="int"/>.</summary>
    public sealed record Count : ObjectQuery<ReplicatedRecord>
    {
        internal override object AnswerFor(ReplicatedRecord target, DagVersion at) => MapItems.At(target, at).All.Count();
    }

    /// <summary>Items by their keys, or all; answers a list of those that are there.</summary>
    public sealed record Get(IReadOnlyList<string>? Keys = null) : ObjectQuery<ReplicatedRecord>
    {
        internal override object AnswerFor(ReplicatedRecord target, DagVersion at)
        {
            var known = MapItems.At(target, at);
            return (IReadOnlyList<StoredItem>)[.. Keys is null ? known.All : Keys.Select(known.Get).OfType<StoredItem>()];
        }
    }

    /// <summary>The items with a value in a property, and those without the property: only who knows the type knows what that means; answers a list.</summary>
    /// <param name="Names">The property's name, and those that it had before: the first that an item has counts.</param>
    /// <param name="Value">The value.</param>
    public sealed record Find(IReadOnlyList<string> Names, Literal Value) : ObjectQuery<ReplicatedRecord>
    {
        internal override object AnswerFor(ReplicatedRecord target, DagVersion at)
        {
            // A literal has one text, so an item without this in its own can have no such value.
            byte[][] texts = [.. Names.Select(name => JsonText.Write(Literal.Map.Of((name, Value)))[1..^1])];
            byte[][] names = [.. Names.Select(name => JsonText.Write((Literal)name))];
            var known = MapItems.At(target, at);
            return (IReadOnlyList<StoredItem>)[.. known.All.Where(IsFound)];

            bool IsFound(StoredItem item)
            {
                if (known.IsSpelledTwice(item.Key)) return true;
                bool mayHaveIt = IsIn(texts, item.Text) || !IsIn(names, item.Text);
                return mayHaveIt && Has(item.Properties);
            }
        }

        private bool Has(Literal.Map properties) => Names.Select(name => properties[name]).FirstOrDefault(value => value is not null)?.Equals(Value) != false;

        private static bool IsIn(byte[][] parts, ReadOnlySpan<byte> text)
        {
            foreach (byte[] part in parts) if (text.IndexOf(part) >= 0) return true;
            return false;
        }
    }

    /// <summary>Those of some items that are not there as they are, as they have to be written; answers a list.</summary>
    /// <param name="Items">The items.</param>
    /// <param name="AreWhole">Whether a property that an item does not name is to be gone, and not left as it is.</param>
    public sealed record New(IReadOnlyList<StoredItem> Items, bool AreWhole = false) : ObjectQuery<ReplicatedRecord>
    {
        internal override object AnswerFor(ReplicatedRecord target, DagVersion at)
        {
            var known = MapItems.At(target, at);
            var changed = new List<StoredItem>();
            foreach (var item in Items)
            {
                var old = known.Get(item.Key);
                var had = old?.Properties ?? Literal.Map.Empty;
                var names = had.Entries.ToArray().Select(property => property.Key);
                // What an earlier item of the key had is no part of this one.
                var written = old switch
                {
                    null => item.WithoutOthers(ItemFields.Of(target, target.View(at), item.Key).Names),
                    _ when AreWhole => item.WithoutOthers(names),
                    _ => item.SpelledAs(names, had.Has),
                };
                if (old is null || !old.Itself!.Equals(item.Itself) || Differs(had, written.Properties)) changed.Add(written);
            }
            return (IReadOnlyList<StoredItem>)changed;
        }

        private static bool Differs(Literal.Map had, Literal.Map written)
        {
            foreach (var (name, value) in written.Entries) if (!value.Equals(had[name] ?? ItemJson.Absent)) return true;
            return false;
        }
    }

    /// <summary>The items that changed, new ones in the order of <see cref="Get"/>; a list, in which those that are gone have nothing in them.</summary>
    public sealed record Changes : IObjectDelta
    {
        /// <inheritdoc/>
        public object? Between(ReplicatedObject target, DagVersion before, DagVersion after)
        {
            if (target is not ReplicatedRecord record) return null;
            var changed = MapItems.KeysOf(record.FieldsBetween(before, after));
            if (changed.Count == 0) return null;
            // The part itself has the history since its snapshot, by which additions are summed.
            var now = record.Scope.Compared is ReplicatedRecord part ? MapItems.At(part, part.Scope.Log.FrontierVersion) : MapItems.At(record, after);
            return (IReadOnlyList<StoredItem>)[.. changed.Select(key => now.Get(key) ?? new(key, null, Literal.Map.Empty))];
        }
    }

    /// <summary>Properties that people have written apart, of some items or of all; answers a list of <see cref="Conflict"/>.</summary>
    public sealed record Apart(IReadOnlyList<string>? Keys = null) : ObjectQuery<ReplicatedRecord>
    {
        internal override object AnswerFor(ReplicatedRecord target, DagVersion at)
        {
            if (Keys is null) return (IReadOnlyList<Conflict>)[.. target.Conflicts(at, at).Where(conflict => conflict.Path.Count == 0)];
            var (view, known) = (target.View(at), MapItems.At(target, at));
            return (IReadOnlyList<Conflict>)[.. from key in Keys
                from property in known.ChangedOf(key).Prepend("")
                let conflict = view.ConflictIn(StoredItem.Field(key, property))
                where conflict is not null
                select conflict];
        }
    }

    /// <summary>Why <see cref="Change"/> is refused: look again.</summary>
    public static readonly Reject ChangedMeanwhile = new(RejectCode.Declined, "the item has been changed meanwhile");

    /// <summary>Why something is refused that would change nothing.</summary>
    public static readonly Reject NothingToDo = new(RejectCode.Declined, "it is so already");

    /// <summary>Why <see cref="Put"/> is refused whose items need more fields than one operation writes: take fewer.</summary>
    public static readonly Reject TooMuch = new(RejectCode.OverLimit, $"one operation writes {RecordPayloads.FieldsMax} fields");
}
