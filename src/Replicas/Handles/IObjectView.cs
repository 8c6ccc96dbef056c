using Hhs.Actors.Node;
using Hhs.Actors.Objects;

namespace Hhs.Replicas;

/// <summary>Shows a part of an object as an object of its own, by wrapping the messages of a handle. See <see cref="ObjectHandle.Through"/>.</summary>
internal interface IObjectView
{
    IObjectCommand Wrap(IObjectCommand command);

    IObjectQuery Wrap(IObjectQuery query);

    IObjectDelta Wrap(IObjectDelta delta);
}
