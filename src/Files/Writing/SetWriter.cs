using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Files.Reading;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Types.GrowSet;

namespace Hhs.Files.Writing;

/// <summary>Imports rows as the elements of a set or a grow-only set.</summary>
internal sealed class SetWriter(ObjectHandle set, ImportOptions options) : RowWriter(options)
{
    private readonly HashSet<ContentHash> _seen = [];
    private StoredRows? _before;

    /// <inheritdoc/>
    public override string? ValueName => "element";

    /// <inheritdoc/>
    public override Task BeginAsync(IImportSource source, CancellationToken cancel) => Task.CompletedTask;

    /// <inheritdoc/>
    public override async Task TakeAsync(IReadOnlyList<ImportRow> rows, CancellationToken cancel)
    {
        var elements = new List<(ImportRow Row, Literal Element)>();
        foreach (var row in rows)
        {
            if ((row.Whole is null ? row.Problem ?? "it is empty" : WhyNot(row.Whole)) is { } why) Refuse(row.Line, why);
            else if (_seen.Add(CanonicalJson.Hash(row.Whole!))) elements.Add((row, row.Whole!));
            else Keep();
        }
        Literal[] asked = [.. elements.Select(e => e.Element)];
        var known = await set.AskAsync<IReadOnlyList<bool>>(
            set.TypeId == GrowSetType.Id ? new GrowSetMessages.ContainsAll(asked) : new SetMessages.ContainsAll(asked),
            null,
            cancel).ConfigureAwait(false);
        var missing = new List<(int Line, Literal Element)>();
        foreach (var ((row, element), isThere) in elements.Zip(known))
        {
            Show(() => element);
            if (!isThere && row.Texts is not null) _before ??= await ElementsAsync(cancel).ConfigureAwait(false);
            if (isThere) Keep();
            else if (_before?.Take(row, element) == true) KeepRespelled(row.Line);
            else if (_before?.TakeUnsigned(row) == true) Refuse(row.Line, StoredRows.Unsigned);
            else missing.Add((row.Line, element));
        }
        if (set.TypeId != GrowSetType.Id)
        {
            foreach (var some in missing.Chunk(OperationsAtOnce))
            {
                var adds = some.Select(m => new SetMessages.Add(m.Element));
                await WriteAsync(() => set.ApplyAllAsync([.. adds]), some[^1].Line, some.Length).ConfigureAwait(false);
            }
            return;
        }
        int written = 0;
        foreach (var part in PayloadSplitter.Of([.. missing.Select(m => m.Element)], GrowSetPayloads.ElementsMax))
        {
            if (part.Length == 0) continue;
            written += part.Length;
            await WriteAsync(() => set.ApplyAsync(new GrowSetMessages.Add(part)), missing[written - 1].Line, part.Length).ConfigureAwait(false);
        }
    }

    // Loads the set's elements. This happens at the first missing row, and therefore before the first write.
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
