using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Actors.Spaces;

namespace Hhs.Replicas;

/// <summary>Converts an object's refusal to the exception that the caller of a handle gets.</summary>
internal static class Refusals
{
    /// <param name="refused">The refusal.</param>
    /// <param name="objectId">The id of the object that received the request; null if the request was not for an object.</param>
    public static HhsException ExceptionOf(ObjectProtocol.Refused refused, ContentHash? objectId)
    {
        if (refused.More is SpaceRefusal more) return new TransactionRefusedException(refused.Why.Code, more);
        if (objectId is { } id && refused.Why == ObjectProtocol.NotHere(id).Why) return new ObjectNotHereException(id);
        return new HhsException(refused.Why) { Written = refused.Entries };
    }
}
