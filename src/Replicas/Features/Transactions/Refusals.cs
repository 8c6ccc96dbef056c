using Hhs.Actors.Node;
using Hhs.Actors.Objects;

namespace Hhs.Actors.Spaces;

/// <summary>Exceptions that callers of a handle get for refusals.</summary>
internal static class Refusals
{
    /// <param name="refused">The refusal.</param>
    /// <param name="asked">The object that was asked; null where it was none.</param>
    public static HhsException ExceptionOf(ObjectProtocol.Refused refused, ContentHash? asked)
    {
        if (refused.More is SpaceRefusal more) return new TransactionRefusedException(refused.Why.Code, more);
        if (asked is { } id && refused.Why == ObjectProtocol.NotHere(id).Why) return new ObjectNotHereException(id);
        return new HhsException(refused.Why) { Written = refused.Entries };
    }
}
