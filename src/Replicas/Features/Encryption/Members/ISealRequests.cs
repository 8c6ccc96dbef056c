namespace Hhs.Actors.Objects;

/// <summary>Handles the requests to a private object that concern its seals. Versions are those of the encrypted log.</summary>
internal interface ISealRequests
{
    /// <summary>Returns true for a seal or an appointment.</summary>
    bool IsSeal(IObjectCommand command);

    /// <summary>Writes or refuses a seal. Returns false if the command is no seal, or the object has no sealer.</summary>
    bool TryWrite(IObjectCommand command, DagVersion on, LocalObject.Batch batch, out Reject? refusal);

    /// <summary>Returns the result of a query for the sealer. Returns null for other queries, or if the object has no sealer.</summary>
    object? Answer(IObjectQuery query, DagVersion version);
}
