namespace Hhs.Protocols;

/// <summary>A device's description of its unsaved entries from a held one on. The server cannot verify it, and a false one harms only that device.</summary>
/// <param name="LastInOrder">The last entry whose earlier writes to other collections are judged.</param>
/// <param name="FirstUndo">The first entry that takes other writes back. It is the last entry if there is none.</param>
/// <param name="Last">The last entry.</param>
internal sealed record BacklogBounds(ContentHash LastInOrder, ContentHash FirstUndo, ContentHash Last);
