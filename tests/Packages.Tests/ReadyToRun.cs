using System.Reflection.PortableExecutable;

namespace Hhs.Packages.Tests;

/// <summary>Recognizes an assembly that was compiled ahead.</summary>
internal static class ReadyToRun
{
    public static bool IsIn(string assemblyPath)
    {
        using var reader = new PEReader(File.OpenRead(assemblyPath));
        return reader.PEHeaders.CorHeader!.ManagedNativeHeaderDirectory.Size > 0;
    }
}
