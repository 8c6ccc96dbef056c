using System.Globalization;
using Hhs.Actors.Journal;
using Hhs.Model.Json;

namespace Hhs.Actors.Parts;

/// <summary>Local changes that were written on top of a false snapshot, and that the real log refuses. They are stored until the object is deleted.</summary>
/// <remarks>
/// The writes were acknowledged, so they are saved for the user to redo. The log cannot hold them, so each operation is stored as a journal setting.
/// </remarks>
internal sealed class SetAsideChanges(IJournal journal, ContentHash id)
{
    /// <summary>The operations, in the order in which they were written.</summary>
    public IReadOnlyList<Literal> All =>
        [.. journal.Settings(Prefix).Select(setting =>
            LiteralReader.TryRead(setting.Value.Span, out var operation, out _) ? operation : null).OfType<Literal>()];

    /// <summary>Stores the operations. It is safe to pass the same list again after a crash.</summary>
    public void Store(IEnumerable<Literal> operations)
    {
        foreach (var (i, operation) in operations.Index())
            journal.PutSetting(Prefix + i.ToString("d10", CultureInfo.InvariantCulture), JsonText.Write(operation));
    }

    private string Prefix => $"{StoreKeys.SetAside}{id}/";
}
