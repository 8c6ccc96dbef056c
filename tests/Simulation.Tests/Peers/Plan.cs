using System.Globalization;
using Hhs.Model.Types.Log;
using Hhs.Simulation.Tests.Peers.Groups;
using Hhs.Simulation.Tests.Peers.Login;

namespace Hhs.Simulation.Tests.Peers;

/// <summary>Something that happens in a run: what, when, and a seed of its own, so that leaving out another step changes nothing about it.</summary>
/// <param name="At">Seconds from the start.</param>
/// <param name="What">Its name in <see cref="Deeds"/> or <see cref="HostileRoles"/>.</param>
/// <param name="Seed">Draws who and how.</param>
internal sealed record Step(double At, string What, int Seed)
{
    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{At:F2} {What} {Seed}");

    public static Step Parse(string text)
    {
        string[] parts = text.Split(' ');
        return new(double.Parse(parts[0], CultureInfo.InvariantCulture), parts[1], int.Parse(parts[2], CultureInfo.InvariantCulture));
    }
}

/// <summary>A run that is to happen: who is there, and the steps of its first twenty seconds.</summary>
/// <param name="Seed">Draws what no step does.</param>
/// <param name="Honest">How many honest peers there are.</param>
/// <param name="Guarded">Type of the object that only members of the team may write, see <see cref="TeamTypes"/>.</param>
/// <param name="Open">Type of the object that anybody may write.</param>
/// <param name="Steps">What happens.</param>
internal sealed record Plan(int Seed, int Honest, string Guarded, string Open, IReadOnlyList<Step> Steps)
{
    /// <summary>Length of the storm, in seconds.</summary>
    public const double StormSeconds = 20;

    /// <summary>The first seed with which the team has a private object, too: those below keep the runs that they had before there was one.</summary>
    public const int FirstWithDiary = 50_000_000;

    /// <summary>The first seed that has <see cref="FamilyDeeds"/>, their roles and <see cref="FamilyCheck"/> as well.</summary>
    public const int FirstWithFamily = 300_000_000;

    /// <summary>The first seed whose runs are about attachments: see <see cref="Album"/>.</summary>
    /// <remarks>A third of them last 40 virtual days. In the end each named photo is at all who want it, replaced ones are gone, and no reader got a wrong byte.</remarks>
    public const int FirstWithAlbum = 400_000_000;

    /// <summary>The first seed whose runs are about the last copy of a file. Its peers meet at a hub: see <see cref="CopyDeeds"/>.</summary>
    /// <remarks>A peer may delete a named file only while another reader of each naming object has it. "Synced" and "at a peer" must be true when said.</remarks>
    public const int FirstWithHub = 500_000_000;

    /// <summary>The first seed whose runs have an app's server and logged-in devices instead of equal peers: see <see cref="ServerRun"/>.</summary>
    public const int FirstWithServer = 600_000_000;

    /// <summary>The first seed whose server also deletes its collection and forgets the history, and whose devices close and wipe their copies.</summary>
    public const int FirstWithGenerations = 700_000_000;

    /// <summary>The first seed whose users have several devices and collections, and sign out, log in anew and reach the limit on devices.</summary>
    public const int FirstWithSeveralDevices = 800_000_000;

    /// <summary>The first seed in which a device also visits a copy of the server: see <see cref="ServerCopy"/>.</summary>
    public const int FirstWithCopy = 900_000_000;

    /// <summary>The first seed whose runs have a group, and nothing else: see <see cref="GroupRun"/>.</summary>
    public const int FirstWithGroup = 1_100_000_000;

    /// <summary>Draws two to six honest peers, which faults happen at all, up to three hostile roles, and how much is written.</summary>
    public static Plan Draw(int seed)
    {
        if (seed >= FirstWithGroup) return GroupPlan.Draw(seed);
        if (seed >= FirstWithServer) return ServerPlan.Draw(seed);
        if (seed >= FirstWithHub) return DrawWithHub(seed);
        if (seed >= FirstWithAlbum) return DrawWithAlbum(seed);
        var random = new Random(seed);
        int honest = random.Next(2, 7);
        string guarded = TeamTypes.Guarded[random.Next(TeamTypes.Guarded.Length)], open = TeamTypes.Open[random.Next(TeamTypes.Open.Length)];
        var steps = new List<Step>();
        foreach (string fault in Deeds.Faults.Where(_ => random.Next(2) == 0)) Add(fault, random.Next(1, 4));
        foreach (string guest in Deeds.Guests.Where(_ => random.Next(5) == 0)) Add(guest, 1);
        var roles = HostileRoles.All.Keys.Except([.. Latest, .. OfDiary, .. OfFamily, .. OfAlbum, Flapper]);
        foreach (string role in roles.OrderBy(_ => random.Next()).Take(random.Next(4)).ToArray()) Add(role, 1);
        if (random.Next(2) == 0) Add("misspeller", 1);   // there are many ways to be refused
        Add("write", random.Next(10, 80));
        Add("decide", random.Next(0, 8));
        Add("race", random.Next(0, 3));
        foreach (string latest in Latest.Where(_ => random.Next(3) == 0)) Add(latest, 1);
        if (seed >= FirstWithDiary)
        {
            Add("diary", random.Next(10, 40));
            foreach (string role in OfDiary.Where(_ => random.Next(3) == 0)) Add(role, 1);
        }
        if (random.Next(6) == 0) Add(Flapper, 1);
        // This draw once chose a variant that is gone. It stays, so that each seed keeps its steps.
        if (open.Contains('@', StringComparison.Ordinal) && steps.All(step => step.What != "text-liar")) random.Next(2);
        if (seed >= FirstWithFamily)
        {
            Add("late-texts", random.Next(4));
            Add("found-phone", random.Next(3));
            Add("lost-phrase", random.Next(2));
            Add(FamilyDeeds.OwedKey, random.Next(2));
            if (random.Next(4) == 0) Add("guests", 1);
            foreach (string role in OfFamily.Where(_ => random.Next(6) == 0)) Add(role, 1);
        }
        if (random.Next(3) == 0) Add(Deeds.DialBack, 1);
        return new(seed, honest, guarded, open, [.. steps.OrderBy(step => step.At)]);

        void Add(string what, int times) => steps.AddRange(Drawn(what, times, random));
    }

    // Few other writes and roles, so that a run is cheap.
    private static Plan DrawWithAlbum(int seed)
    {
        var random = new Random(seed);
        var steps = new List<Step>();
        foreach (string fault in Deeds.Faults.Where(_ => random.Next(3) == 0)) Add(fault, random.Next(1, 4));
        foreach (string role in OfAlbum.Where(role => random.Next(role == "litterer" ? 25 : 4) == 0)) Add(role, 1);
        foreach (string role in ForAnyTopic.Where(_ => random.Next(20) == 0)) Add(role, 1);
        Add("write", random.Next(6));
        Add("photo", random.Next(2, 10));
        foreach (string deed in (string[])["photo-conflict", "photo-copied", "photo-crash", "photo-read", "photo-removed"]) Add(deed, random.Next(3));
        if (random.Next(3) == 0) Add(AlbumDeeds.TightDisk, random.Next(1, 4));
        if (random.Next(3) == 0) Add(Deeds.DialBack, 1);
        if (random.Next(3) == 0)
        {
            Add(AlbumDeeds.Days, 1);
            Add(AlbumDeeds.LockedOut, random.Next(2));
        }
        int honest = steps.Exists(step => step.What == "litterer") ? 2 : random.Next(2, 5);   // each asks all others for each reference
        return new(seed, honest, LogType.Id, LogType.Id, [.. steps.OrderBy(step => step.At)]);

        void Add(string what, int times) => steps.AddRange(Drawn(what, times, random));
    }

    // No hostile peers: honest ones lose files by relying on each other.
    private static Plan DrawWithHub(int seed)
    {
        var random = new Random(seed);
        var steps = new List<Step>();
        foreach (string fault in BesideHub.Where(_ => random.Next(4) == 0)) Add(fault, random.Next(1, 3));
        Add("photo", random.Next(2, 7));
        foreach (string deed in (string[])["photo-conflict", "photo-copied", "photo-read", "photo-removed"]) Add(deed, random.Next(3));
        foreach (string deed in CopyDeeds.All.Where(_ => random.Next(3) > 0)) Add(deed, random.Next(1, 4));
        if (random.Next(3) == 0) Add(Deeds.DialBack, 1);
        return new(seed, random.Next(3, 5), LogType.Id, LogType.Id, [.. steps.OrderBy(step => step.At)]);

        void Add(string what, int times) => steps.AddRange(Drawn(what, times, random));
    }

    private static IEnumerable<Step> Drawn(string what, int times, Random random) =>
        Enumerable.Range(0, times).Select(_ => new Step(Math.Round(random.NextDouble() * StormSeconds, 2), what, random.Next()));

    // Drawn last, so that seeds keep what they had before these came.
    private static readonly string[] Latest = ["creator", "handshake-liar", "tamper", "header-liar", "refuser", "text-liar", "phone", "part-liar"];

    private const string Flapper = "flapper";

    private static readonly string[] OfDiary = ["dredger", "ex-manager", "ex-member", "false-giver", "thief", "withholder"];

    private static readonly string[] OfFamily = ["false-noter", "phrase-thief"];

    private static readonly string[] OfAlbum = ["glutton", "litterer", "piece-forger", "promiser"];

    private static readonly string[] ForAnyTopic = ["asker", "dripper", "garbler", "header-liar"];

    private static readonly string[] BesideHub = ["break", "crash", "part", "photo-crash", "silence"];

    /// <summary>Whether the team has photos.</summary>
    public bool HasAlbum => Seed >= FirstWithAlbum;

    /// <summary>Whether peers reach each other only through the first one.</summary>
    public bool HasHub => Seed >= FirstWithHub;

    /// <summary>Whether a disk fills up, so that its peer may delete files that others have.</summary>
    public bool HasFullDisk => Has(AlbumDeeds.TightDisk) || Has("full-disk");

    public bool Has(string what) => Steps.Any(step => step.What == what);

    /// <summary>Whether the team has a private object.</summary>
    public bool HasDiary => Steps.Select(step => step.What).Intersect(["diary", FamilyDeeds.OwedKey, .. FamilyDeeds.All, .. OfDiary, .. OfFamily]).Any();

    /// <summary>One line a step, behind one with the seed, the number of honest peers, and the types.</summary>
    public override string ToString() => string.Join('\n', [$"{Seed} {Honest} {Guarded} {Open}", .. Steps.Select(step => step.ToString())]);

    public static Plan Parse(string text)
    {
        string[] lines = text.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        string[] head = lines[0].Split(' ');
        return new(int.Parse(head[0], CultureInfo.InvariantCulture), int.Parse(head[1], CultureInfo.InvariantCulture), head[2], head[3], [.. lines[1..].Select(Step.Parse)]);
    }

    /// <summary>A plan with as few steps as it takes to fail in the same way, found by leaving out halves, quarters and so on.</summary>
    public Plan Shrunk(Func<Plan, bool> fails)
    {
        var least = this;
        for (int part = Math.Max(1, least.Steps.Count / 2); ; part = Math.Max(1, part / 2))
        {
            bool isSmaller = false;
            for (int from = 0; from < least.Steps.Count;)
            {
                var tried = least with { Steps = [.. least.Steps.Take(from), .. least.Steps.Skip(from + part)] };
                if (fails(tried)) (least, isSmaller) = (tried, true);
                else from += part;
            }
            if (part == 1 && !isSmaller) break;
        }
        while (least.Honest > 2 && fails(least with { Honest = least.Honest - 1 })) least = least with { Honest = least.Honest - 1 };
        return least;
    }
}
