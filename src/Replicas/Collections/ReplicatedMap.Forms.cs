using Hhs.Model.Json;

namespace Hhs.Actors.Collections;

internal sealed partial class ReplicatedMap<T>
{
    public async Task<T> SaveAsync(string key, T item, CancellationToken cancel = default)
    {
        StoredItem? saved;
        if (format.VersionOf(item) is { Length: > 0 } version)
        {
            var form = format.WriteAnyNumbers(key, item);
            var pattern = format.Patterns.Of(item, form.Properties) as Literal.Map;
            var handle = await record.OpenAsync(cancel).ConfigureAwait(false);
            // An earlier release may have stored a counter under its present name since the form was opened.
            var now = format.HasRenamedCounters ? await FindAsync(key, cancel).ConfigureAwait(false) : null;
            saved = await ItemForms.SaveAsync(handle, key, version, opened => EditsOf(opened, now, form, pattern), cancel).ConfigureAwait(false);
        }
        else
        {
            await PutAsync(key, item, cancel).ConfigureAwait(false);
            saved = await FindAsync(key, cancel).ConfigureAwait(false);
        }
        return saved is null ? item : format.Read(saved);   // null if somebody has removed it right afterwards
    }

    // The old item goes through the type, as it did on its way into the form.
    private StoredItem EditsOf(StoredItem opened, StoredItem? now, StoredItem form, Literal.Map? pattern)
    {
        var edits = format.WithCheckedCounters(ItemForms.Edits(format.WriteAnyNumbers(form.Key, format.Read(opened)), form, pattern));
        edits = format.UnderStoredNames(now ?? opened, edits);
        return format.TellsCaseApart ? edits.InOwnSpelling(opened) : edits;
    }
}
