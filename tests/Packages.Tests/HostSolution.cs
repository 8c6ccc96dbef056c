namespace Hhs.Packages.Tests;

/// <summary>A solution of somebody else's, with a checkout of this repository in a folder of it and rules of its own for all that is below.</summary>
internal static class HostSolution
{
    public static void Write(Outside outside)
    {
        // Each of these would break the projects of this repository if it reached them.
        outside.Write("host/Directory.Build.props", """
            <Project>
              <PropertyGroup>
                <TargetFramework>net8.0</TargetFramework>
                <LangVersion>10</LangVersion>
                <Nullable>disable</Nullable>
                <TreatWarningsAsErrors>true</TreatWarningsAsErrors>
                <NuGetAudit>false</NuGetAudit>
                <NoWarn>$(NoWarn);NU1507</NoWarn>
              </PropertyGroup>
            </Project>
            """);
        outside.Write("host/Directory.Build.targets", """
            <Project>
              <Target Name="HostRule" BeforeTargets="CoreCompile" Condition="'$(MSBuildProjectName)' != 'Shop'">
                <Error Text="a rule of the host reaches $(MSBuildProjectName)" />
              </Target>
            </Project>
            """);
        outside.Write("host/.globalconfig", """
            is_global = true
            dotnet_diagnostic.CA1062.severity = error
            """);
        outside.Write("host/Directory.Packages.props", """
            <Project>
              <PropertyGroup>
                <ManagePackageVersionsCentrally>true</ManagePackageVersionsCentrally>
              </PropertyGroup>
              <ItemGroup>
                <PackageVersion Include="Newtonsoft.Json" Version="13.0.3" />
              </ItemGroup>
            </Project>
            """);
        outside.Write("host/Host.slnx", """
            <Solution>
              <Project Path="Shop/Shop.csproj" />
            </Solution>
            """);
        outside.Write("host/Shop/Shop.csproj", """
            <Project Sdk="Microsoft.NET.Sdk">
              <PropertyGroup>
                <OutputType>Exe</OutputType>
                <TargetFramework>net11.0</TargetFramework>
              </PropertyGroup>
              <ItemGroup>
                <ProjectReference Include="../libs/hhs/src/Actors/Hhs.Actors.csproj" />
                <PackageReference Include="Newtonsoft.Json" />
              </ItemGroup>
            </Project>
            """);
        outside.Write("host/Shop/Program.cs", """
            using System;
            using Hhs.Actors.Node;
            using Hhs.Actors.Settings;

            await using var node = await HhsNode.StartAsync(new HhsSettings { DataDirectory = "data" });
            Console.WriteLine(node.PublicKey);
            """);
    }
}
