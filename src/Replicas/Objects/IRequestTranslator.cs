using Hhs.Actors.Objects;

namespace Hhs.Replicas;

/// <summary>Adapts requests that name entries which are no longer in an object's log.</summary>
internal interface IRequestTranslator
{
    /// <summary>Returns the request to handle, or the <see cref="ObjectProtocol.Refused"/> that answers it.</summary>
    object Translate(object request);
}
