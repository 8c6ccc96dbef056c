using Hhs.Model;
using Hhs.Model.Identity;

namespace Hhs.Actors.Objects;

/// <summary>End of a device's access to a private object.</summary>
/// <param name="Cause">How it ended.</param>
/// <param name="By">The person who ended it.</param>
/// <param name="OnlyHere">How many changes of this device are shown here, and count for nobody else.</param>
internal sealed record AccessEnd(AccessEnd.Causes Cause, KeyId By, int OnlyHere)
{
    /// <summary>Ways in which access ends.</summary>
    public enum Causes
    {
        /// <summary>The person was removed.</summary>
        PersonRemoved,

        /// <summary>The person has removed this device.</summary>
        DeviceRemoved,

        /// <summary>The device used an invitation while that was closed elsewhere.</summary>
        InvitationClosed,

        /// <summary>The entry that let the person in was undone, or its author had lost the right to it.</summary>
        EntranceVoid,
    }

    /// <summary>The refusal of a write.</summary>
    public Reject Refusal => new(RejectCode.InvalidOperation, $"this device may not write: {Text()}");

    /// <summary>A refusal by the rules of the log, with its likely reason.</summary>
    public Reject Explained(Reject refusal) => refusal with { Detail = $"{refusal.Detail}; {Text()}" };

    /// <summary>The sentence for people.</summary>
    /// <param name="by">What they call <see cref="By"/>; null for the first characters of the key.</param>
    public string Text(string? by = null)
    {
        by ??= By.ToString()[..ShortLength];
        return Cause switch
        {
            Causes.PersonRemoved => $"you were removed, by {by}",
            Causes.DeviceRemoved => "this device was removed, by your recovery phrase",
            Causes.InvitationClosed => $"you were removed, by {by}: your invitation was revoked while you used it",
            _ => $"you were removed, by {by}: the change that added you is now ignored",
        };
    }

    private const int ShortLength = 8;
}
