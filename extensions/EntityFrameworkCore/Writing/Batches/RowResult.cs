using Hhs.Actors.Attachments;

namespace Hhs.EntityFrameworkCore;

/// <summary>The result of a batch for one row, after all steps that have written the row.</summary>
/// <param name="write">The row's change as the entry has it.</param>
internal sealed class RowResult(DeviceWrite write)
{
    public DeviceWrite Write => write;

    /// <summary>A copy of an edited or deleted row from before its first step.</summary>
    public RowCopy? Before { get; private set; }

    /// <summary>Null if the write has left its row as it was.</summary>
    public RowIdentity? Identity { get; private set; }

    public bool IsChanged => Identity is not null;

    /// <summary>The entries for the receipt that the device's next writes need.</summary>
    public List<string> Adjustments { get; } = [];

    /// <summary>The files that the write has attached to the row.</summary>
    public List<Attachment> Files { get; } = [];

    /// <summary>Takes the result of the row's next step.</summary>
    public RowResult Add(RowWriter step)
    {
        if (!write.IsAddition) Before ??= step.Before;
        Identity = step.Identity ?? Identity;
        Files.AddRange(step.Files);
        return this;
    }
}
