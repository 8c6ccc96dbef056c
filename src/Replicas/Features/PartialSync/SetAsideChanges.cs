using System.Globalization;
using Hhs.Actors.Journal;

namespace Hhs.Replicas;

/// <summary>
/// Stores local changes that the object's log has refused.
/// That happens if a partial copy wrote them on top of a forged or incorrect snapshot. They are kept until the object is deleted.
/// </summary>
/// <remarks>
/// These writes were reported as successful, so they are saved for the user to redo.
/// The log cannot hold them, so each operation is stored as a setting in the store.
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
