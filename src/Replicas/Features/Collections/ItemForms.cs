using Hhs.Actors.Node;
using Hhs.Actors.Spaces;
using Hhs.Model;
using Hhs.Model.Json;

namespace Hhs.Actors.Collections;

/// <summary>Saving a form: it is compared with the item as it was at the form's version, and only the difference is written.</summary>
/// <remarks>The caller compares, since only it knows the type: a property that the old item lacks is no edit. Source: docs/forms.md.</remarks>
internal static class ItemForms
{
    /// <summary>Saves a form that has no type. A property that it lacks is removed.</summary>
    /// <returns>The item as it is then, with its version; null if somebody has removed it right afterwards.</returns>
    public static Task<StoredItem?> SaveAsync(ObjectHandle record, StoredItem form, string version, CancellationToken cancel = default) =>
        SaveAsync(record, form.Key, version, opened => Edits(opened, form, null).InOwnSpelling(opened), cancel);

    /// <summary>The same for a caller that makes the edits of the item as it was opened.</summary>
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

    /// <summary>The form with only the properties in which it differs from the item that was opened.</summary>
    /// <param name="opened">The item.</param>
    /// <param name="form">The form.</param>
    /// <param name="pattern">The form's pattern for <see cref="EqualValues"/>: a browser sends 1.10 back as 1.1, and that is no edit.</param>
    public static StoredItem Edits(StoredItem opened, StoredItem form, Literal.Map? pattern)
    {
        var (before, after) = (opened.Properties, form.Properties);
        var edits = new List<KeyValuePair<string, Literal>>();
        foreach (var (name, value) in after.Entries) if (!EqualValues.Are(value, pattern?[name], before[name])) edits.Add(new(name, value));
        foreach (var (name, _) in before.Entries) if (!after.Has(name)) edits.Add(new(name, ItemJson.Absent));
        return form.With(Literal.Map.FromPairs([.. edits]));
    }

    private static HhsException NoVersion(string key, string version) =>
        new(new(RejectCode.InvalidOperation, $"'{Surrogates.Replace(Reject.Excerpt(version))}' is no version of item '{Reject.Excerpt(key)}'"));
}
