using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Model.Types.GrowSet;
using Hhs.Replicas;

namespace Hhs.Files;

/// <summary>Imports rows as the elements of a set or a grow-only set.</summary>
internal sealed class SetWriter(ObjectHandle set, ImportOptions options) : RowWriter(options)
{
    private readonly HashSet<ContentHash> _seen = [];
    private StoredRows? _storedElements;

    /// <inheritdoc/>
    public override string? ValueName => "element";

    /// <inheritdoc/>
    public override Task BeginAsync(IImportSource source, CancellationToken cancel) =>
        set.TypeId == GrowSetType.Id ? Task.CompletedTask : FindOutdatedAsync(source, rows => FindRemovedAsync(rows, cancel), cancel);

    /// <inheritdoc/>
    public override async Task ImportAsync(IReadOnlyList<ImportRow> rows, CancellationToken cancel)
    {
        var elements = new List<(ImportRow Row, Literal Element)>();
        foreach (var row in rows)
        {
            if ((row.AsValue is null ? row.Problem ?? "it is empty" : SizeError(row.AsValue)) is { } why) RejectRow(row.Line, why);
            else if (!Outdated.Has(row.Line) && _seen.Add(CanonicalJson.Hash(row.AsValue!))) elements.Add((row, row.AsValue!));
            else CountUnchanged();
        }
        Literal[] candidates = [.. elements.Select(e => e.Element)];
        var known = await set.AskAsync<IReadOnlyList<bool>>(
            set.TypeId == GrowSetType.Id ? new GrowSetMessages.ContainsAll(candidates) : new SetMessages.ContainsAll(candidates),
            null,
            cancel).ConfigureAwait(false);
        var missing = new List<(int Line, Literal Element)>();
        foreach (var ((row, element), exists) in elements.Zip(known))
        {
            AddToPreview(() => element);
            if (!exists && row.Texts is not null) _storedElements ??= await ElementsAsync(cancel).ConfigureAwait(false);
            if (exists) CountUnchanged();
            else if (_storedElements?.TryMatch(row, element) == true) CountRespelled(row.Line);
            else if (_storedElements?.TryMatchUnsigned(row) == true) RejectRow(row.Line, UnsignedRows.Reason);
            else missing.Add((row.Line, element));
        }
        if (set.TypeId != GrowSetType.Id)
        {
            foreach (var batch in missing.Chunk(OperationsPerRequest))
            {
                var adds = batch.Select(m => new SetMessages.Add(m.Element));
                await WriteAsync(() => set.ApplyAllAsync([.. adds]), batch[^1].Line, batch.Length).ConfigureAwait(false);
            }
            return;
        }
        int written = 0;
        foreach (var part in PayloadSplitter.Split([.. missing.Select(m => m.Element)], GrowSetPayloads.ElementsMax))
        {
            if (part.Length == 0) continue;
            written += part.Length;
            await WriteAsync(() => set.ApplyAsync(new GrowSetMessages.Add(part)), missing[written - 1].Line, part.Length).ConfigureAwait(false);
        }
    }

    private async Task FindRemovedAsync(ImportRow[] rows, CancellationToken cancel)
    {
        var filled = Array.FindAll(rows, row => row.AsValue is not null);
        var query = new PastMessages.WereRemoved([.. filled.Select(row => row.AsValue!)]);
        foreach (var (row, isRemoved) in filled.Zip(await set.AskAsync<IReadOnlyList<bool>>(query, null, cancel).ConfigureAwait(false)))
        {
            if (isRemoved) Outdated.AddRow(row.Line, MapWriter.KeyOf(row.AsValue));
        }
    }

    // Loads the set's current elements. It is called when the first row is not found in the set.
    // The import has written nothing at that point, so the result has only elements from before the import.
    private async Task<StoredRows> ElementsAsync(CancellationToken cancel)
    {
        var stored = new StoredRows(Options);
        if ((await set.AskAsync<PlainValue>(new ObjectMessages.GetValue(), null, cancel).ConfigureAwait(false)).Value is Literal.Array elements)
        {
            foreach (var element in elements.Items) stored.Add(element);
        }
        return stored;
    }
}
