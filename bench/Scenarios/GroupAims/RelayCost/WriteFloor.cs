namespace Hhs.Bench.GroupAims;

/// <summary>The processor time of the steps that a final write cannot do without, in milliseconds.</summary>
internal sealed record WriteFloor(double Sign, double Verify, double Flush)
{
    /// <summary>A relay verifies the write, signs the seal, and commits once.</summary>
    public double OfRelay => Verify + Sign + Flush;

    /// <summary>A device signs its write, verifies the seal, and commits each of them.</summary>
    public double OfDevice => Sign + Verify + (2 * Flush);

    /// <summary>Measures each step in a loop of its own. The file lies in <paramref name="folder"/>.</summary>
    public static WriteFloor Measure(string folder)
    {
        var key = ClubHistory.Founder.Signing;
        byte[] message = new byte[64], page = new byte[4096];
        byte[] signature = key.Sign(message);
        using var file = new FileStream(Path.Combine(folder, "floor"), FileMode.Create, FileAccess.Write, FileShare.None, bufferSize: 0);
        return new(TimeOf(() => key.Sign(message)), TimeOf(() => key.PublicKey.TryVerify(message, signature, out _)), TimeOf(WriteAndFlush));

        void WriteAndFlush()
        {
            file.Write(page);
            file.Flush(flushToDisk: true);
        }
    }

    private static double TimeOf(Action step)
    {
        step();
        var before = Environment.CpuUsage.TotalTime;
        for (int i = 0; i < Repeats; i++) step();
        return (Environment.CpuUsage.TotalTime - before).TotalMilliseconds / Repeats;
    }

    private const int Repeats = 500;
}
