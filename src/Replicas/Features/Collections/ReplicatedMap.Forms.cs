using Hhs.Model.Json;

namespace Hhs.Actors.Collections;

internal sealed partial class ReplicatedMap<T>
{
    public async Task<T> SaveAsync(string key, T item, CancellationToken cancel = default)
    {
        string version = format.VersionOf(item) ?? "";
        var form = version.Length > 0 ? format.WriteAnyNumbers(key, item) : format.Write(key, item);
        var pattern = version.Length > 0 ? format.Patterns.Of(item, form.Properties) as Literal.Map : null;
        var saved = await _turns.ChangeAsync(key, SaveInTurnAsync, cancel).ConfigureAwait(false);
        return saved is null ? item : format.Read(saved);   // null if somebody has removed it right afterwards

        async Task<StoredItem?> SaveInTurnAsync()
        {
            if (version.Length == 0)
            {
                await PutOneAsync([form], cancel).ConfigureAwait(false);
                return await FindAsync(key, cancel).ConfigureAwait(false);
            }
            var handle = await record.OpenAsync(cancel).ConfigureAwait(false);
            // An earlier release may have stored a counter under its present name since the form was opened.
            var now = format.HasRenamedCounters ? await FindAsync(key, cancel).ConfigureAwait(false) : null;
            return await ItemForms.SaveAsync(handle, key, version, opened => EditsOf(opened, now, form, pattern), cancel).ConfigureAwait(false);
        }
    }

    // The old item goes through the type, as it did on its way into the form.
    private StoredItem EditsOf(StoredItem opened, StoredItem? now, StoredItem form, Literal.Map? pattern)
    {
        var edits = format.WithCheckedCounters(ItemForms.Edits(format.WriteAnyNumbers(form.Key, format.Read(opened)), form, pattern));
        edits = format.UnderStoredNames(now ?? opened, edits);
        return format.TellsCaseApart ? edits.InOwnSpelling(opened) : edits;
    }
}
