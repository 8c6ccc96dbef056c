using Hhs.Actors.Node;

namespace Hhs.Replicas;

/// <summary>Saves an item that a user has edited in a form. Only the changes since the form was opened are written.</summary>
/// <remarks>
/// For a typed item, the caller finds those changes, because only the caller knows the C# type.
/// For example, the type may fill in a default for a missing property, and that is not an edit. Source: docs/data/forms.md.
/// </remarks>
internal static class ItemForms
{
    /// <summary>
    /// Saves an edited item that has no C# type, writing only what differs from the item at <paramref name="version"/>.
    /// A property that the edited item lacks is removed.
    /// </summary>
    /// <returns>The saved item with its version, or null if the item was removed right afterwards.</returns>
    public static Task<StoredItem?> SaveAsync(ObjectHandle record, StoredItem form, string version, CancellationToken cancel = default) =>
        SaveAsync(record, form.Key, version, opened => Edits(opened, form, null).InOwnSpelling(opened), cancel);

    /// <summary>
    /// Saves a user's edits to an item. It reads the item as it was at <paramref name="version"/>, passes it to <paramref name="editsOf"/>,
    /// and writes the changed properties that this function returns.
    /// </summary>
    public static async Task<StoredItem?> SaveAsync(
        ObjectHandle record, string key, string version, Func<StoredItem, StoredItem> editsOf, CancellationToken cancel)
    {
        var writes = ItemVersions.Parse(version) ?? throw NoVersion(key, version);
        var opened = await record.AskAsync<IReadOnlyList<StoredItem>>(new FormMessages.Opened(key, writes), null, cancel).ConfigureAwait(false);
        if (opened.Count == 0) throw NoVersion(key, version);
        await record.ApplyAsync(new FormMessages.Save(editsOf(opened[0]), writes), cancel).ConfigureAwait(false);
        var get = new FormMessages.WithVersions(new MapMessages.Get([key]));
        return await record.AskAsync<IReadOnlyList<StoredItem>>(get, null, cancel).ConfigureAwait(false) is [var saved] ? saved : null;
    }

    /// <summary>Returns the properties that the user has edited, by comparing the submitted item with the item as it was when editing began.</summary>
    /// <param name="opened">The item as it was when the form was opened.</param>
    /// <param name="form">The submitted item.</param>
    /// <param name="pattern">
    /// Tells <see cref="EqualValues"/> which values are decimals or timestamps, to compare them by value.
    /// A browser sends 1.10 back as 1.1, which is not an edit.
    /// </param>
    public static StoredItem Edits(StoredItem opened, StoredItem form, Literal.Map? pattern)
    {
        var (before, after) = (opened.Properties, form.Properties);
        var edits = new List<KeyValuePair<string, Literal>>();
        foreach (var (name, value) in after.Entries) if (!EqualValues.AreEqual(value, pattern?[name], before[name])) edits.Add(new(name, value));
        foreach (var (name, _) in before.Entries) if (!after.Has(name)) edits.Add(new(name, ItemJson.Absent));
        return form.With(Literal.Map.FromPairs([.. edits]));
    }

    public static HhsException NoVersion(string key, string version) =>
        new(new(RejectCode.InvalidOperation, $"'{Surrogates.Replace(Reject.Excerpt(version))}' is not a version of item '{Reject.Excerpt(key)}'"));
}
