using Hhs.Actors.Settings;
using Hhs.Protocols.Presence;

namespace Hhs.Actors.Node;

public sealed partial class ObjectHandle
{
    private ObjectPresence? _presence;

    /// <summary>Presence: who has the object open now, and what they say. Each handle is one session. A nested object has the presence of its root.</summary>
    public ObjectPresence Presence => LazyInitializer.EnsureInitialized(ref _presence, () => new(this, PresenceSession.Make(SystemRandom.Instance)));
}
