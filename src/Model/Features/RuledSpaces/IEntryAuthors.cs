namespace Hhs.Model.Types.Ruled;

/// <summary>Tells which device and person wrote an entry of a space with rules, and with which right.</summary>
internal interface IEntryAuthors
{
    /// <summary>The device that created the space.</summary>
    string Founder { get; }

    /// <summary>The key id with which this device writes, or null if it only reads.</summary>
    string? WritingDevice { get; }

    /// <summary>The author of an entry that this device would write now. Null if the device may not write.</summary>
    RuleAuthor? Own { get; }

    /// <summary>The key id of this device's person, even if she only reads or was removed.</summary>
    string OwnPerson { get; }

    /// <summary>Returns an entry's author as the rules see her, or null if her device may not write.</summary>
    /// <param name="entry">The entry.</param>
    /// <param name="from">The version whose revocations count. They can be concurrent with the entry.</param>
    RuleAuthor? Of(int entry, DagVersion from);

    string DeviceOf(int entry);

    /// <summary>Returns the person who wrote an entry, even if she was removed later.</summary>
    string PersonOf(int entry);

    /// <summary>Returns true for an owner's own key, which comes from her recovery phrase.</summary>
    bool IsOwnerKey(string key);
}
