namespace Hhs.EntityFrameworkCore;

/// <summary>One row of a batch, with the facts that <see cref="Lookahead"/> has read before the first row is saved.</summary>
internal sealed class PlannedRow(DeviceWrite write, RowTable table)
{
    public DeviceWrite Write => write;

    public RowTable Table => table;

    public bool IsDeletion => write.Change.IsRemoved;

    public bool IsAddition => write.IsAddition;

    /// <summary>The id and the key's values of an edited or deleted row. It is null for a link that is gone already.</summary>
    public RowIdentity? Identity { get; set; }

    /// <summary>The values of an edited or deleted row, by the names of its properties.</summary>
    public Dictionary<string, object?> Stored { get; } = [];

    /// <summary>The device's values, by the names of the properties. A reference to a new row has a value that equals no stored one.</summary>
    public Dictionary<string, object?> Written { get; } = [];

    /// <summary>The keys of the batch's new rows that this row refers to.</summary>
    public Dictionary<RowColumn, string> NewParents { get; } = [];

    /// <summary>The tables to which the row refers without naming a key, because that reference shares its parts with the written columns.</summary>
    public HashSet<RowTable> ImpliedParents { get; } = [];

    /// <summary>The references of a new row that are set after all rows are saved, because they close a cycle.</summary>
    public List<RowColumn> Links { get; } = [];

    /// <summary>A copy of a deleted row.</summary>
    public RowCopy? Copy { get; set; }

    /// <summary>The rows outside the scope that a deletion must leave alone.</summary>
    public Cascade? Cascade { get; set; }
}
