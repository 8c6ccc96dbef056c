using Hhs.Model.Parts;

namespace Hhs.Model.Types;

/// <summary>Extent of a part of an object: asked before a view says that something is not there, and before an entry is indexed.</summary>
internal interface IHeldPart
{
    /// <summary>Records of a log that come before those that are here.</summary>
    int RecordsBefore { get; }

    /// <summary>Whether an index key of the object itself is about something that is here. Those of nested objects never are.</summary>
    bool Has(Tag tag);

    /// <summary>Says that a part cannot tell.</summary>
    /// <exception cref="NotHeldException">The index key is about something that is not here.</exception>
    void Require(Tag tag);

    /// <summary>What is thrown where something is not here.</summary>
    NotHeldException Missing(string what);

    /// <summary>Whether an entry on top can be judged by what is here.</summary>
    bool CanFollow(Literal payload);

    /// <summary>Why an operation cannot be written on top of what is here; null if it can.</summary>
    Reject? WhyNotWritten(ReplicatedObject obj, Literal.Map operation);
}
