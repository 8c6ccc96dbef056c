using Hhs.Actors.Objects;
using Hhs.Groups;
using Hhs.Model;

namespace Hhs.Simulation.Tests.Peers.Groups;

/// <summary>Checks in the end that each write either counts or is in its device's review, and that the device tells the truth about it.</summary>
/// <param name="club">The settled club.</param>
/// <param name="everFinal">The receipts of the writes that any device has shown as final.</param>
internal sealed class WriteCheck(Club club, HashSet<string> everFinal)
{
    private readonly HashSet<string> _counted = ClubRules.ReceiptsIn(club.Founder.Group!.View.Final);

    public Violation? FindWrong() =>
        (from write in club.Writes let what = WhatIsWrong(write) where what is not null select new Violation("write", $"{write} {what}")).FirstOrDefault();

    private string? WhatIsWrong(ClubWrite write)
    {
        bool counts = _counted.Contains(write.Receipt);
        if (!counts && everFinal.Contains(write.Receipt) && !club.MayGoBack) return "was final, but does not count";
        if (write.Id is not { } id) return counts && WasRefused(write) ? "was refused at once, but counts" : null;
        if (write.Device.Group is not { View: var view }) return "is on a device that cannot load the group";
        bool isIn = club.Members.Contains(write.Device);
        if (view.Writes.FindInReview(id)?.Verdict?.Reason is not { } reason)
        {
            bool isDenied = isIn && view.Show().Settlement.Explain(id) is { IsFinal: false } or { Verdict.IsLive: false };
            if (counts) return isDenied ? "counts, but its device denies that" : Count("count");
            if (write.Device.SeenFinal.Contains(write.Receipt)) return WhatIsWrongAfterUndoing(write, isIn && !isDenied && view.Show().Settlement.Explain(id) is not null);
            if (write.IsAfterBackup) return Count("were lost with a restored disk");
            return !isIn && club.MayGoBack ? Count("were undone after their device's removal") : "is lost";
        }
        if (reason == Outbox.Removed) return Count("are in the review of a removed device");
        if (reason == Outbox.OutcomeUnknown) return MayBeUnknown(write.Device) ? Count("have an unknown outcome") : "has an unknown outcome without a cause";
        return counts ? "is in the review, but counts" : Count("are in the review");
    }

    // LossCheck looks for its receipt.
    private string? WhatIsWrongAfterUndoing(ClubWrite write, bool isCalledLive) =>
        isCalledLive && !write.Device.HasSkipped ? "is undone, but its device says that it counts" : Count("were undone");

    private bool MayBeUnknown(ClubPeer device) => device.Restores > 0 || device.MayReturn || device.HasSkipped || club.WasSealerRestored;

    private static bool WasRefused(ClubWrite write) =>
        write.Response is { IsCompleted: true, Result: ObjectProtocol.Refused { Why.Code: not RejectCode.NotStored } };

    private string? Count(string fate)
    {
        club.Counters.Add($"writes that {fate}");
        return null;
    }
}
