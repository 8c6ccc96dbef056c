using Hhs.Actors.Node;
using Hhs.Actors.Spaces;
using Hhs.Model;
using Hhs.Model.Json;

namespace Hhs.Actors.Collections;

/// <summary>Saves forms. A form is compared with the item as it was at the form's version, and only the difference is written.</summary>
/// <remarks>
/// The caller compares, because only the caller knows the type: a default for a property that the old item lacks is not an edit. Source: docs/forms.md.
/// </remarks>
internal static class ItemForms
{
    /// <summary>Saves an untyped form. A property that the form lacks is removed.</summary>
    /// <returns>The saved item with its version, or null if the item was removed right afterwards.</returns>
    public static Task<StoredItem?> SaveAsync(ObjectHandle record, StoredItem form, string version, CancellationToken cancel = default) =>
        SaveAsync(record, form.Key, version, opened => Edits(opened, form, null).InOwnSpelling(opened), cancel);

    /// <summary>Saves a form whose edits the caller computes from the item as it was when the form was opened.</summary>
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

    /// <summary>Returns the form with only the properties in which it differs from the opened item.</summary>
    /// <param name="opened">The item as it was when the form was opened.</param>
    /// <param name="form">The submitted form.</param>
    /// <param name="pattern">The form's pattern for <see cref="EqualValues"/>. A browser sends 1.10 back as 1.1, which is not an edit.</param>
    public static StoredItem Edits(StoredItem opened, StoredItem form, Literal.Map? pattern)
    {
        var (before, after) = (opened.Properties, form.Properties);
        var edits = new List<KeyValuePair<string, Literal>>();
        foreach (var (name, value) in after.Entries) if (!EqualValues.AreEqual(value, pattern?[name], before[name])) edits.Add(new(name, value));
        foreach (var (name, _) in before.Entries) if (!after.Has(name)) edits.Add(new(name, ItemJson.Absent));
        return form.With(Literal.Map.FromPairs([.. edits]));
    }

    private static HhsException NoVersion(string key, string version) =>
        new(new(RejectCode.InvalidOperation, $"'{Surrogates.Replace(Reject.Excerpt(version))}' is not a version of item '{Reject.Excerpt(key)}'"));
}
