using Hhs.Actors.Attachments;
using Hhs.Replicas;

namespace Hhs.Login;

/// <summary>Separates the user's change of a JSON value from the parts that she has left alone, also inside nested objects and arrays.</summary>
/// <remarks>
/// A write stores a property as a whole, so the correction of a street also repeats the door code of that address.
/// Such a repeated value must not outlast an erasure. A missing value is <see cref="ItemJson.Absent"/>.
/// </remarks>
internal static class ValueMerge
{
    /// <summary>Applies the change from <paramref name="before"/> to <paramref name="after"/> to another value, as a three-way merge.</summary>
    /// <returns>The merged value, or null if the change needs a part that <paramref name="current"/> no longer has.</returns>
    public static Literal? Apply(Literal before, Literal after, Literal current)
    {
        if (current.Equals(before)) return after;
        if (AreSame(before, after)) return current;
        if (IsSameFile(before, after)) return null;
        if (before is Literal.Array oldArray && after is Literal.Array newArray) return MergeArrays(oldArray, newArray, current);
        if (AsObject(before) is not { } oldObject || AsObject(after) is not { } newObject) return after;
        if (AsObject(current) is { } currentObject) return MergeObjects(oldObject, newObject, currentObject);
        return ChangedPart(before, after).Equals(after) ? after : null;
    }

    /// <summary>Returns a value without the members and elements that it has kept from <paramref name="before"/>.</summary>
    public static Literal ChangedPart(Literal before, Literal after)
    {
        if (before is Literal.Array oldArray && after is Literal.Array newArray) return ChangedElements(oldArray, newArray);
        if (AsObject(before) is not { } oldObject || AsObject(after) is not { } newObject) return after;
        oldObject = SpelledAs(oldObject, newObject);
        return Literal.Map.Of(
        [
            .. from name in NamesOf(newObject)
               where oldObject[name] is not { } old || !AreSame(old, newObject[name]!)
               select (name, ChangedPart(MemberOf(oldObject, name), newObject[name]!)),
        ]);
    }

    /// <summary>Returns whether a value is null or missing, so that it has no data to erase.</summary>
    public static bool IsEmpty(Literal value) => value.Equals(ItemJson.Null) || value.Equals(ItemJson.Absent);

    public static Literal MemberOf(Literal.Map map, string name) => map[name] ?? ItemJson.Absent;

    public static Literal.Map WithMember(Literal.Map map, string name, Literal value) =>
        value.Equals(ItemJson.Absent) ? map.Without(name) : map.With(name, value);

    public static IEnumerable<string> NamesOf(Literal.Map map) => map.Entries.ToArray().Select(member => member.Key);

    private static Literal.Map? MergeObjects(Literal.Map before, Literal.Map after, Literal.Map current)
    {
        before = SpelledAs(before, current);
        after = SpelledAs(after, before);
        var merged = current;
        foreach (string name in NamesOf(before).Union(NamesOf(after)))
        {
            var old = MemberOf(current, name);
            if (Apply(MemberOf(before, name), MemberOf(after, name), old) is not { } value) return null;
            if (!value.Equals(old)) merged = WithMember(merged, name, value);
        }
        return merged;
    }

    // Elements have no identity. So an edit of one is a removal and an addition, and needs the element as the user saw it.
    private static Literal.Array? MergeArrays(Literal.Array before, Literal.Array after, Literal current)
    {
        var (removed, added) = (IndicesMissingFrom(after, before), IndicesMissingFrom(before, after));
        bool isReordered = !ElementsExcept(before, removed).SequenceEqual(ElementsExcept(after, added));
        if (isReordered) return null;
        List<Literal> merged = current is Literal.Array array ? [.. array.Items] : [];
        foreach (int index in removed)
        {
            if (!merged.Remove(before.Items[index])) return null;
        }
        foreach (var (count, index) in added.Index())
        {
            bool isAppended = after.Items.Length - index == added.Count - count;
            merged.Insert(isAppended ? merged.Count : Math.Min(index, merged.Count), after.Items[index]);
        }
        return new([.. merged]);
    }

    private static Literal.Array ChangedElements(Literal.Array before, Literal.Array after)
    {
        Literal[] removed = [.. IndicesMissingFrom(after, before).Select(index => before.Items[index])];
        Literal[] added = [.. IndicesMissingFrom(before, after).Select(index => after.Items[index])];
        // An added object may be an edit of any removed one.
        if (removed.Length > ComparedElementsMax) return new([.. added.Where(element => element is not Literal.Array && AsObject(element) is null)]);
        return new([.. added.Select(element => removed.Aggregate(element, (changed, old) => ChangedPart(old, changed)))]);
    }

    // Returns the indices of the elements that have no partner in the other array.
    private static List<int> IndicesMissingFrom(Literal.Array other, Literal.Array array)
    {
        var partners = other.Items.ToArray().CountBy(element => element).ToDictionary();
        var missing = new List<int>();
        foreach (var (index, element) in array.Items.ToArray().Index())
        {
            if (partners.GetValueOrDefault(element) > 0) partners[element]--;
            else missing.Add(index);
        }
        return missing;
    }

    private static IEnumerable<Literal> ElementsExcept(Literal.Array array, List<int> indices) =>
        array.Items.ToArray().Where((_, index) => indices.BinarySearch(index) < 0);

    // A page and C# spell numbers, times and missing values differently, so a value can look changed although it was only written again.
    private static bool AreSame(Literal one, Literal other)
    {
        if (one.Equals(other) || (IsEmpty(one) && IsEmpty(other))) return true;
        if (one is not (Literal.String or Literal.Number) || other is not (Literal.String or Literal.Number)) return false;
        return EqualValues.AreEqual(one, EqualValues.NumberMark, other) || EqualValues.AreEqual(one, EqualValues.MomentMark, other);
    }

    private static bool IsSameFile(Literal one, Literal other) =>
        Attachment.TryRead(one, out var file) && Attachment.TryRead(other, out var otherFile) && file.Id == otherFile.Id;

    // An attachment is one value, because a merge could mix the id of one file with the key of another.
    private static Literal.Map? AsObject(Literal value) => value is Literal.Map map && !IsEmpty(map) && !Attachment.TryRead(map, out _) ? map : null;

    private static Literal.Map SpelledAs(Literal.Map map, Literal.Map model) => new StoredItem("", true, map).SpelledAs(NamesOf(model), model.Has).Properties;

    // Each added element is compared with each removed one. With more removed elements, added objects are left out as a whole.
    private const int ComparedElementsMax = 100;
}
